/**
 * All experiments, and how one runs in simulation. The bundler also builds this file with a fault in it. So
 * one run uses only one copy of every class.
 */
import { makeUmpireServer } from '../systems/zookeeper/nodes/umpire.ts';
import { availabilityExperiments } from './availability.ts';
import { dataModelExperiments } from './data-model.ts';
import { discoveryExperiments } from './discovery.ts';
import { type Experiment, type ExperimentEnding, simulateExperiment } from './experiment.ts';
import { idExperiments, idMeasurements } from './ids.ts';
import { measure } from './measure.ts';
import { ensembleMeasurements, type Measurement } from './measurements.ts';
import { observerExperiments, observerMeasurements } from './observers.ts';
import { operationExperiments } from './operation.ts';
import { protocolExperiments } from './protocol.ts';
import { readExperiments } from './reads.ts';
import { recipeExperiments } from './recipes.ts';
import { registryExperiments } from './registries.ts';
import { repairExperiments } from './repairs.ts';
import { replicaExperiments } from './replicas.ts';
import { sessionExperiments } from './sessions.ts';
import { modeExperiments } from './two-modes.ts';

export const measurements: readonly Measurement[] = [
  ...ensembleMeasurements,
  ...observerMeasurements,
  ...idMeasurements,
];
export const experiments: readonly Experiment[] = [
  ...availabilityExperiments,
  ...protocolExperiments,
  ...observerExperiments,
  ...readExperiments,
  ...replicaExperiments,
  ...dataModelExperiments,
  ...sessionExperiments,
  ...recipeExperiments,
  ...registryExperiments,
  ...repairExperiments,
  ...modeExperiments,
  ...discoveryExperiments,
  ...idExperiments,
  ...operationExperiments,
];

export function simulateClaim(claim: string, seed: string): ExperimentEnding {
  const measurement = measurements.find((one) => one.claim === claim);
  if (measurement !== undefined) return measure(measurement, seed, makeUmpireServer);
  const experiment = experiments.find((one) => one.claim === claim);
  if (experiment === undefined) throw new Error(`no experiment speaks to ${claim}`);
  return simulateExperiment(experiment, seed, makeUmpireServer);
}
