/** Reads positions in the system's log of transactions. See `ProtocolView.position`. */
import { textField } from '../checker/report.ts';
import type { ProtocolView } from '../harness/interfaces/protocol-view.ts';

/** `holder` is a history entry, an anomaly or the arguments of an event. */
export function positionOf(
  holder: object | undefined,
  protocol: ProtocolView | undefined,
): string | undefined {
  return protocol && textField(holder, protocol.position);
}

/** Returns the heading of a column of positions, or undefined if none of the holders has a position. */
export function positionHeading(
  holders: readonly (object | undefined)[],
  protocol: ProtocolView | undefined,
): string | undefined {
  const isUsed = holders.some((holder) => positionOf(holder, protocol) !== undefined);
  return isUsed ? protocol?.position : undefined;
}
