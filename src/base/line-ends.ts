/** Counts LF, CRLF and CR. A CR at the very end is not counted, because the next chunk may begin with LF. */
export function lineEndsIn(text: string): number {
  let count = 0;
  for (let at = text.indexOf('\n'); at !== -1; at = text.indexOf('\n', at + 1)) count++;
  return text.includes('\r') ? count + (text.match(/\r(?=[^\n])/g)?.length ?? 0) : count;
}
