/** Time limits for a Docker engine. An engine that hangs causes an error, and leaves no connection open. */
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import type Docker from 'dockerode';
import { HarnessError } from '../../support/harness-error.ts';

const DEFAULT_TIMEOUT_MS = 30_000;
/** Pulling, importing and building an image may be silent so many times longer than other requests. */
const IMAGE_FACTOR = 4;
const TICKS = 10;

export function engineTimeoutMs(): number {
  const text = process.env.UMPIRE_ENGINE_TIMEOUT_MS ?? '';
  if (text === '') return DEFAULT_TIMEOUT_MS;
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  throw new HarnessError(
    'engine-timeout-invalid',
    `UMPIRE_ENGINE_TIMEOUT_MS must be a number of milliseconds, such as 60000, not ${JSON.stringify(text)}`,
    'Correct the variable, or unset it.',
  );
}

/**
 * Rejects if `work` takes too long. `what` completes "the engine did not …". The time is counted in ticks, so that
 * the engine is not blamed for a long computation of this process.
 */
export function awaitEngine<T>(
  what: string,
  work: Promise<T>,
  timeoutMs: number = engineTimeoutMs(),
): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  let ticks = 0;
  const late = new Promise<never>((_, reject) => {
    timer = setInterval(() => {
      if (++ticks < TICKS) return;
      const advice = 'Restart the engine. If it is only slow, raise UMPIRE_ENGINE_TIMEOUT_MS.';
      const message = `the engine did not ${what} within ${timeoutMs} ms`;
      reject(new HarnessError('engine-silent', message, advice));
    }, timeoutMs / TICKS);
  });
  return Promise.race([work, late]).finally(() => clearInterval(timer));
}

/** A host without a working engine should not wait long. */
const PING_TIMEOUT_MS = 3000;

/** Limits each request of this client. Its own option `timeout` never reports an answer that stops halfway. */
export function limitRequests({ modem }: Docker): void {
  const usualMs = engineTimeoutMs();
  const limitsMs = new Map([
    ['/_ping', Math.min(usualMs, PING_TIMEOUT_MS)],
    ['/build', IMAGE_FACTOR * usualMs],
    ['/images/create', IMAGE_FACTOR * usualMs],
  ]);
  const dial = modem.dial.bind(modem);
  modem.dial = (options, callback) => {
    const [path = ''] = options.path.split('?');
    const connection = new AbortController();
    const request = { ...options, abortSignal: connection.signal };
    // dockerode repeats the options of `attach` as a body, which Podman passes on to the container's standard input.
    if (options.hijack === true) request.file = Buffer.alloc(0);
    const answer = new Promise<object | null>((answered, failed) => {
      dial(request, (error, result) => {
        if (error) failed(error);
        else answered(result);
      });
    });
    awaitEngine(`respond to ${options.method} ${path}`, answer, limitsMs.get(path) ?? usualMs)
      .then((result) => callback?.(null, result))
      .catch((error: Error) => {
        connection.abort();
        callback?.(error, null);
      });
  };
}

interface ProgressLine {
  /** The output of a build. */
  readonly stream?: string;
  readonly errorDetail?: { readonly message?: string };
  /** Deprecated in favor of `errorDetail`. */
  readonly error?: string;
}

const SHOWN_LINES = 12;

/**
 * Waits for a pull, an import or a build. The engine reports their failures in the stream, not by the HTTP status. The error of a
 * build ends with the last lines of its output.
 */
export async function followProgress(input: NodeJS.ReadableStream): Promise<void> {
  const lines = createInterface({ input })[Symbol.asyncIterator]();
  const timeoutMs = IMAGE_FACTOR * engineTimeoutMs();
  let output = '';
  try {
    for (;;) {
      const { done, value } = await awaitEngine('report progress', lines.next(), timeoutMs);
      if (done === true) return;
      const { stream = '', errorDetail, error } = JSON.parse(value.trim() || '{}') as ProgressLine;
      output += stream;
      const failure = errorDetail?.message ?? error;
      if (failure === undefined) continue;
      const shown = stripVTControlCharacters(output).match(/\S.*/g) ?? [];
      throw new Error([failure.trim(), ...shown.slice(-SHOWN_LINES)].join('\n  '));
    }
  } finally {
    (input as Readable).destroy();
  }
}
