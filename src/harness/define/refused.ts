/** Throw it from an operation that did nothing, such as a compare-and-set that met another value. */
export class Refused extends Error {
  override readonly name = 'Refused';
}
