/**
 * Runs on real servers that overlap. One thread drives the clients of all of them, and judging a run blocks that thread. So no run
 * is judged while another one is under way.
 */

/** What a run reports to its group. Both functions may be called more than once. */
export interface Member {
  /** Its servers are up, and its clients work. */
  started(): void;
  /** Its servers have stopped. `judge` is called when those of all runs have. */
  ended(judge?: () => void): void;
}

export class RunGroup {
  readonly #starting = new Set<Member>();
  readonly #underWay = new Set<Member>();
  readonly #onStarted: (() => void)[] = [];
  readonly #onEnded: (() => void)[] = [];

  join(): Member {
    const member: Member = {
      started: () => leave(this.#starting, member, this.#onStarted),
      ended: (judge) => {
        if (judge !== undefined) this.#onEnded.push(judge);
        member.started();
        leave(this.#underWay, member, this.#onEnded);
      },
    };
    this.#starting.add(member);
    this.#underWay.add(member);
    return member;
  }

  /** Resolves the next time that the last of the starting runs has started or ended. */
  nextStart(): Promise<void> {
    return new Promise((resolve) => this.#onStarted.push(resolve));
  }
}

/** The last member that leaves calls the waiting functions. */
function leave(members: Set<Member>, member: Member, waiting: (() => void)[]): void {
  if (!members.delete(member) || members.size > 0) return;
  for (const resume of waiting.splice(0)) resume();
}
