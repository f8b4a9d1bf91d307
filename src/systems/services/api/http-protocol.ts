/** As much of HTTP/1.1 as is needed to show the calls of an API, and to recognize the response to a write. */
import {
  type Parser,
  readLine,
  type Want,
} from '../../../harness/messages/wire-tap/stream-parser.ts';
import type { Protocol } from '../description.ts';
import { oneLine } from './bodies.ts';
import { isReadingMethod, type Router } from './routes.ts';

/** The rest of a longer body is skipped. */
const HEAD_BYTES = 200;

type Reading<T> = Generator<Want, T, Uint8Array>;

interface Head {
  readonly words: readonly string[];
  readonly headers: ReadonlyMap<string, string>;
}

function* readHead(): Reading<Head> {
  const words = (yield* readLine()).split(' ');
  const headers = new Map<string, string>();
  for (let line = yield* readLine(); line !== ''; line = yield* readLine()) {
    const [name = '', value = ''] = line.toLowerCase().split(/:\s*/, 2);
    headers.set(name, value);
  }
  return { words, headers };
}

function* readPiece(sizeBytes: number): Reading<string> {
  const head = yield { take: Math.min(sizeBytes, HEAD_BYTES) };
  yield { skip: sizeBytes - head.length };
  return Buffer.from(head).toString();
}

function* readBody({ headers }: Head): Reading<string> {
  if (!headers.has('transfer-encoding'))
    return yield* readPiece(Number(headers.get('content-length')) || 0);
  let text = '';
  for (;;) {
    const sizeBytes = Number.parseInt(yield* readLine(), 16) || 0;
    const piece = yield* readPiece(sizeBytes);
    if (text.length < HEAD_BYTES) text += piece;
    let line = yield* readLine();
    // Trailers may follow the last chunk.
    while (sizeBytes === 0 && line !== '') line = yield* readLine();
    if (sizeBytes === 0) return text;
  }
}

export const httpProtocol =
  (router: Router): Protocol =>
  ({ message, acknowledged }) => {
    const unanswered: string[] = [];
    function* requests(): Parser {
      for (;;) {
        const head = yield* readHead();
        const [method = '', target = ''] = head.words;
        const text = oneLine(method, target, yield* readBody(head));
        unanswered.push(text);
        message(text);
      }
    }
    function* responses(): Parser {
      for (;;) {
        const head = yield* readHead();
        const status = Number(head.words[1]);
        if (status < 200) continue;
        const request = unanswered.shift() ?? '';
        const [method = ''] = request.split(' ', 1);
        message(oneLine(`${status}`, method === 'HEAD' ? '' : yield* readBody(head)));
        if (status < 400 && !isReadingMethod(method))
          acknowledged(request, router.meaningOf(request).name, false);
      }
    }
    return [requests(), responses()];
  };
