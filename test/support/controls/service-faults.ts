import { serviceFaultRows } from '../../../src/harness/nemesis/service-faults.ts';

/** The faults that a default run gives to any service. */
export const SERVICE_FAULTS = Object.entries(serviceFaultRows)
  .filter(([, { occasion }]) => occasion !== 'by-name')
  .map(([name]) => name);

/** These need commands of the server. */
export const REFUSALS = ['read-only', 'cancel', 'terminate', 'full', 'failover', 'stall'];
