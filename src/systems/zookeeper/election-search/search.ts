/**
 * The search of elections. A calm ensemble meets one change at a time, so the right leader and the time for it are known. Random plans
 * cannot see a slow or a needless election, because the servers repeat their votes until one succeeds.
 */
import { type Choices, demand, type Subject } from '../../../harness/interfaces/search.ts';
import { CaseSite } from '../../../harness/world/programs/case-site.ts';
import { sleep } from '../../../harness/world/programs/timers.ts';
import { electionBoundMs } from '../../../server/core/zab/election/election.ts';
import { addressOf, cheap, PORTS } from '../case-cluster/hosting.ts';
import { drawEnsemble, simulatedConfig } from '../nodes/cluster.ts';
import { call, calls } from './caller.ts';
import { Member } from './member.ts';

const LIMIT_MS = 600_000;
const CHANGES = 6;
/** One message needs less than this, with the turn that handles it. A vote that has to be repeated needs far more. */
const HOP_MS = 5;
/** A quorum waits so long for a better vote, if one can come. */
const FINALIZE_MS = 200;

const better = (one: Member, other: Member): Member =>
  (one.epoch - other.epoch || one.sid - other.sid) > 0 ? one : other;

class Ensemble {
  readonly site: CaseSite;
  readonly members: readonly Member[];
  readonly #choices: Choices;
  #lastVoteMs = 0;

  constructor(choices: Choices) {
    const site = new CaseSite({
      seed: `${choices.seed()}`,
      watch: (step, { kind }, _, { dialler }) => {
        if (step === 'sent' && kind === 'data' && dialler.dialledPort === PORTS.election)
          this.#lastVoteMs = site.nowMs;
      },
    });
    const [voters, observers] = [choices.pick([2, 3, 3, 4, 5]), choices.pick([0, 0, 1])];
    const cluster = {
      ...drawEnsemble(voters + observers),
      ...cheap,
      ...(observers > 0 && { observers }),
    };
    const machines = Array.from(
      { length: cluster.nodes },
      (_, at) => site.addComputer(`server ${at + 1}`).machine,
    );
    const all = machines.map(addressOf);
    this.members = machines.map(
      (machine, at) =>
        new Member(site, machine, {
          ...simulatedConfig(addressOf(machine, at), all, cluster),
          connectTimeoutMs: 500,
        }),
    );
    this.site = site;
    this.#choices = choices;
    choices.note(`Of ${cluster.nodes} servers, the first ${voters} vote.`);
  }

  get #connected(): Member[] {
    return this.members.filter(({ isUp, isCutOff }) => isUp && !isCutOff);
  }

  get #voters(): Member[] {
    return this.#connected.filter(({ isVoter }) => isVoter);
  }

  get #absent(): Member[] {
    return this.members.filter((one) => one.isVoter && !this.#voters.includes(one));
  }

  get #hasQuorum(): boolean {
    return this.#voters.length > this.#absent.length;
  }

  /** Starts, kills, cuts off or connects these servers, and judges the election that follows. */
  async change(targets: readonly Member[], isOfNetwork: boolean): Promise<void> {
    const leader = this.#connected.find((one) => one.isServing && one.leader === one.sid);
    const served = this.#connected.filter(({ isServing }) => isServing);
    for (const member of this.members) member.elections = 0;
    for (const target of targets) this.#toggle(target, isOfNetwork);
    const stays = leader !== undefined && !targets.includes(leader);
    const due = !this.#hasQuorum ? undefined : stays ? leader : this.#voters.reduce(better);
    await this.#settle(isOfNetwork);
    if (due === undefined) return;
    const untouched = this.#connected.filter((one) => stays && served.includes(one));
    this.#demandLoyal(untouched);
    for (const one of this.#connected) {
      if (isOfNetwork || untouched.includes(one)) continue;
      demand(
        one.leader === due.sid,
        `Server ${one.sid} elected ${one.leader} instead of ${due.sid}, which ${stays ? 'leads already' : 'has the newest epoch, and the largest id among equals'}.`,
      );
      // An observer hears of no change of a vote, so it may try a candidate that has lost.
      if (!one.isVoter) continue;
      demand(one.elections <= 1, `Server ${one.sid} needed ${one.elections} elections.`);
      this.#judgeTime(one, stays, targets.includes(leader as Member));
    }
  }

  /** The others notice a reboot at different times, so any voter may win. But the votes of an earlier election count no more. */
  async reboot(target: Member): Promise<void> {
    const { site } = this;
    const others = this.#voters.filter((one) => one !== target);
    const stays = others.some((one) => one.isServing && one.leader === one.sid);
    for (const member of this.members) member.elections = 0;
    this.#choices.noteFault(`At ${site.nowMs.toFixed(1)} ms, server ${target.sid} reboots.`);
    // Each start begins with the first round, so a server cannot tell old votes of that round from new ones.
    if (target.isServing && target.decidedRound > 1)
      target.onLead = () => {
        if (others.every(({ elections }) => elections === 0))
          site.failCase(`Server ${target.sid} took the lead by votes from before its start.`);
      };
    target.reboot();
    await this.#settle(true);
    target.onLead = undefined;
    const hasQuorumWithoutIt = others.length > this.#absent.length + 1;
    if (stays && hasQuorumWithoutIt) this.#demandLoyal(others);
  }

  #demandLoyal(served: readonly Member[]): void {
    for (const { sid, elections } of served)
      demand(elections === 0, `Server ${sid} left a leader that had a quorum.`);
  }

  #toggle(target: Member, isOfNetwork: boolean): void {
    const { network, nowMs } = this.site;
    const what = isOfNetwork
      ? target.isCutOff
        ? 'is connected again'
        : 'is cut off'
      : target.isUp
        ? 'is killed'
        : 'starts';
    this.#choices.noteFault(`At ${nowMs.toFixed(1)} ms, server ${target.sid} ${what}.`);
    if (!isOfNetwork) {
      target[target.isUp ? 'kill' : 'start']();
      return;
    }
    target.isCutOff = !target.isCutOff;
    const own = target.machine.name;
    for (const { machine, isCutOff } of this.members) {
      const set = target.isCutOff || isCutOff ? 'cut' : 'join';
      network[set](own, machine.name);
      network[set](machine.name, own);
    }
  }

  /** Silent connections end only by timeouts. Servers that have a leader send no more votes. */
  async #settle(isOfNetwork: boolean): Promise<void> {
    const { config } = this.members[0] as Member;
    const timeoutsMs = config.tickTimeMs * (config.syncLimit + 2) + electionBoundMs(config, HOP_MS);
    await sleep(isOfNetwork ? timeoutsMs + 1000 : this.#hasQuorum ? 2000 : timeoutsMs);
    for (const one of this.members) {
      const isDue = this.#hasQuorum && this.#connected.includes(one);
      demand(
        one.isServing === isDue,
        `Server ${one.sid} ${isDue ? 'has no leader in time' : 'serves without a quorum'}.`,
      );
    }
    const isCalm = this.members.every(({ isUp, isServing }) => isServing || !isUp);
    demand(
      !isCalm || this.#lastVoteMs < this.site.nowMs - 500,
      'The votes go on after the election.',
    );
  }

  /** These are the bounds in `fast-leader-election.ts`. A killed leader cannot bring a better vote. */
  #judgeTime({ sid, electedMs, round }: Member, isJoining: boolean, isLeaderLost: boolean): void {
    const tookMs = electedMs - Math.max(...this.#voters.map(({ lookedMs }) => lookedMs));
    const mayHearBetter = this.#voters.every(({ lostLeader }) =>
      this.#absent.some((one) => one.sid !== lostLeader),
    );
    const waitMs = !isJoining && mayHearBetter ? FINALIZE_MS : 0;
    const isOneRound = this.#voters.every((one) => one.round === round);
    const mostMs =
      isLeaderLost && isOneRound
        ? waitMs + 4 * HOP_MS
        : (isJoining ? 0 : FINALIZE_MS) + 10 * HOP_MS;
    demand(
      waitMs - 4 * HOP_MS <= tookMs && tookMs <= mostMs,
      `Server ${sid} decided after ${tookMs.toFixed(1)} ms, and should have taken ${waitMs} to ${mostMs} ms.`,
    );
  }
}

export const electionSearch: Subject = (choices) => {
  const ensemble = new Ensemble(choices);
  const { site, members } = ensemble;
  async function main(): Promise<void> {
    await ensemble.change(
      members.filter(() => choices.chance(800)),
      false,
    );
    for (let count = 0; count < CHANGES; count++) {
      const leaders = members.filter((one) => one.isServing && one.leader === one.sid);
      const absent = members.filter(({ isUp, isCutOff }) => !isUp || isCutOff);
      const target = choices.pick([...members, ...leaders, ...absent, ...absent]);
      if (!absent.includes(target) && choices.chance(250)) await ensemble.reboot(target);
      else await ensemble.change([target], target.isCutOff || (target.isUp && choices.chance(200)));
      if (target.isUp) await call(target, choices.pick(Object.keys(calls)));
    }
  }
  site.run(site.addComputer('caller'), main, LIMIT_MS, () => 'The case never ended.');
};
