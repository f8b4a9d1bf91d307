import type { Node } from 'umpire/harness';

/** Resolves with the JSON of the answer, if it has one. After an error the request may have happened. */
export async function call(
  { host, ports }: Node<'http'>,
  method: string,
  path: string,
): Promise<unknown> {
  const response = await fetch(`http://${host}:${ports.http}${path}`, { method });
  const text = await response.text();
  if (!response.ok) throw new Error(text);
  return text === '' ? undefined : JSON.parse(text);
}
