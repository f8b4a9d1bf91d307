/** Lets the model checker find the counterexamples that `spec/schedule/counterexamples.json` stores. */
import { check } from '../../../spec/kernel/check.ts';
import { explore } from '../../../spec/kernel/explore.ts';
import { duel } from '../../../spec/models/paxos/duel.ts';
import { paxos } from '../../../spec/models/paxos/paxos.ts';
import { zabSystem } from '../../../spec/models/zab/zab-system.ts';
import { scopeOfMutant } from '../../../spec/schedule/counterexamples.ts';
import { paxosMutantSpec } from '../../../spec/schedule/paxos.ts';
import { specOf } from '../../../spec/schedule/scopes.ts';

function shortest({ init, actions, always, ghosts }, killers) {
  const promises = Object.entries(always).filter(([property]) => killers.includes(property));
  const isEnough = (violated) => killers.some((killer) => violated.has(killer));
  const spec = { init, actions, ghosts, always: Object.fromEntries(promises) };
  return explore(spec, { isEnough }).violations.find(({ property }) => killers.includes(property))
    .trace.steps;
}

/** Servers choose an epoch as the next after a promised one, and two proposers have at most two ballots under way. */
function asServersChooseBallots(spec) {
  const when = {
    'the servers can number its ballot': (s, params) => {
      const { ballot } = params.m ?? params;
      const follows = ballot === 0 || s.promises.some((m) => m.ballot === ballot - 1);
      return follows && s.prepares.every((m) => m.ballot <= ballot + 1);
    },
  };
  const actions = Object.entries(spec.actions).map(([name, action]) => [
    name,
    { ...action, when: { ...when, ...action.when } },
  ]);
  return { ...spec, actions: Object.fromEntries(actions) };
}

function byMutant(model, find) {
  const mutants = Object.entries(model.define(model.scope).mutants);
  return Object.fromEntries(
    mutants.map(([name, { killedBy }]) => [name, find(name, [killedBy].flat())]),
  );
}

/** The text of the file, with one step on each line. */
export function searchCounterexamples() {
  const { steps, loopsTo } = check(duel).refuted[0].trace;
  const all = {
    zab: byMutant(zabSystem, (name, killers) =>
      shortest(specOf(scopeOfMutant(name), name), killers),
    ),
    paxos: byMutant(paxos, (name, killers) =>
      shortest(
        asServersChooseBallots(paxosMutantSpec(name).wrong),
        killers.includes('agreement') ? ['agreement'] : killers,
      ),
    ),
    duel: { lead: steps.slice(0, loopsTo), loop: steps.slice(loopsTo) },
  };
  const oneLine = (_, value) =>
    value.action ? JSON.stringify({ action: value.action, params: value.params }) : value;
  return `${JSON.stringify(all, oneLine, 1).replaceAll(/"\{.*\}"/g, (text) => JSON.parse(text))}\n`;
}
