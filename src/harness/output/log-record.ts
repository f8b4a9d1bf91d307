/** One line of the log of a simulated node, of any level. */
export interface LogRecord {
  readonly node: number;
  /** Nanoseconds on the world's clock. */
  readonly time: number;
  readonly level: string;
  readonly message: string;
  readonly fields: Readonly<Record<string, unknown>>;
}
