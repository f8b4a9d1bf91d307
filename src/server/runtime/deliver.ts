/** How sockets, files and timers hand their events to the driver. */
import { HeartbeatTimer, Listener, type ServerInput } from '../core/context/seam.ts';

/** Called when the event is taken from the queue. Returns undefined if the event is out of date by then. */
export type TakeInput = () => ServerInput | undefined;

/** Urgent input does not wait behind other input. The events of one connection are all urgent, or none is. */
export type Deliver = (take: TakeInput, isUrgent: boolean) => void;

/** Clients that ask for much at once must not delay what keeps the ensemble together. */
export const URGENT: ReadonlySet<string> = new Set([
  Listener.quorum,
  Listener.election,
  ...Object.values(HeartbeatTimer),
]);
