/** A server does not do its part of a step. The message says what is missing. */
export class Refusal extends Error {
  override readonly name = 'Refusal';
}
