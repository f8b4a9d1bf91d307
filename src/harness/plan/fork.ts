/** A point at which a simulated run leaves the course that its plan gives it. Before it, the run is the same bit by bit. */
export interface Fork {
  /** Nanoseconds on the run's axis. The fork comes before all else that happens at this time. */
  readonly time: number;
  /** All random streams of the run go on with this seed. */
  readonly seed: string;
  /** The faults of the plan that have not begun are left out. Open faults are healed as planned. */
  readonly endsFaults?: boolean;
}
