/** One line of the log of a simulated node, of any level. */
export interface LogRecord {
  readonly node: number;
  /** Nanoseconds on the world's clock. */
  readonly time: number;
  /** Absent in runs of earlier releases. */
  readonly level?: string | undefined;
  readonly message: string;
  readonly fields: Readonly<Record<string, unknown>>;
}
