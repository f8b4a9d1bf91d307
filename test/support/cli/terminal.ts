/** A stream that records what is written to it. With `columns` it is a terminal. */
export function recordingStream(columns?: number) {
  const stream = {
    ...(columns !== undefined && { isTTY: true, columns, rows: 24 }),
    written: '',
    write(text: string) {
      stream.written += text;
      return true;
    },
  };
  return stream;
}
