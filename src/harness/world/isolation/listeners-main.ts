/** Runs `listeners.ts` in a network namespace other than that of the harness. It exits when the harness does. */
import { messageOf } from '../../../base/thrown.ts';
import { carryOut, type ListenerOrder } from './listeners.ts';

process.on('message', (order: ListenerOrder) => {
  carryOut(order).then(
    (names) => process.send?.(names),
    (error: unknown) => process.send?.(messageOf(error)),
  );
});
