/** The native layer below Node's `net` and `fs`. The simulation replaces its functions, so Node's own classes run on top. */
import process from 'node:process';
import type { AnyFunction } from './patches.ts';

interface NativeClass {
  readonly prototype: { close(): void };
}

type StateIndex =
  | 'kReadBytesOrError'
  | 'kArrayBufferOffset'
  | 'kBytesWritten'
  | 'kLastWriteErr'
  | 'kLastWriteWasAsync';

interface Bindings {
  readonly natives: Readonly<Record<string, string>>;
  readonly tcp_wrap: { readonly TCP: NativeClass };
  readonly pipe_wrap: { readonly Pipe: NativeClass };
  readonly stream_wrap: Record<StateIndex, number> & { readonly streamBaseState: Int32Array };
  readonly fs: Record<'access' | 'copyFile' | 'fstat', AnyFunction> & {
    readonly kUsePromises: symbol;
    readonly FSReqCallback: new () => NativeRequest;
    readonly statValues: Float64Array;
  };
}

/** Node passes one to each asynchronous call of the native layer. */
export interface NativeRequest {
  oncomplete?: AnyFunction;
  readonly writeStatus?: null;
}

const loaded: Partial<Bindings> = {};

export function binding<Name extends keyof Bindings>(name: Name): Bindings[Name] {
  loaded[name] ??= Reflect.get(process, 'binding')(name);
  return loaded[name] as Bindings[Name];
}

/** Node reads the outcome of a write from a shared array. */
export function reportWrite(sizeBytes: number, isPending: boolean): void {
  const { streamBaseState, kBytesWritten, kLastWriteWasAsync, kLastWriteErr } =
    binding('stream_wrap');
  streamBaseState[kBytesWritten] = sizeBytes;
  // Each version of Node.js has one of these two.
  if (kLastWriteErr === undefined) streamBaseState[kLastWriteWasAsync] = Number(isPending);
  else streamBaseState[kLastWriteErr] = 0;
}

/** Calls a handle's `onread` with a number of bytes, or with that of an error. */
export function reportRead(
  handle: { onread?: AnyFunction | undefined },
  result: number,
  bytes?: Uint8Array,
): unknown {
  const { streamBaseState, kReadBytesOrError, kArrayBufferOffset } = binding('stream_wrap');
  streamBaseState[kReadBytesOrError] = result;
  streamBaseState[kArrayBufferOffset] = 0;
  return handle.onread?.(bytes?.buffer);
}
