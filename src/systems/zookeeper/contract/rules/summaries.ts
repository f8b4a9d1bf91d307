/**
 * Checks the reads whose answers describe more than one node: getAllChildrenNumber, getEphemerals, and the usage of a quota.
 * As for other reads, the answer must fit one prefix of the transactions between the session's newest zxid and the header's.
 * It also checks whoAmI, which describes the connection.
 */
import { bytesOfText } from '../../../../base/latin1.ts';
import { firstIndex } from '../../../../base/search.ts';
import type { Findings } from '../../../../checker/report.ts';
import { limitsPath, parseQuota } from '../../../../wire/quota.ts';
import type { Caller } from '../acl.ts';
import { excuse, factsOf, LOOSELY, wrongAnswer } from '../finding-text.ts';
import type { Call } from '../journal/sessions.ts';
import { namesOf } from '../tables/name-lists.ts';
import { NO_STAT, type StatTable } from '../tables/stat-table.ts';
import type { Timeline } from '../timeline.ts';
import type { TransactionOrder } from '../transactions.ts';

const listText = (names: readonly string[]): string => names.toSorted().join(', ') || 'nothing';

export class Summaries {
  readonly #stats: StatTable;
  readonly #order: TransactionOrder;
  readonly #timeline: Timeline;
  readonly #findings: Findings;

  constructor(stats: StatTable, order: TransactionOrder, timeline: Timeline, findings: Findings) {
    this.#stats = stats;
    this.#order = order;
    this.#timeline = timeline;
    this.#findings = findings;
  }

  descendants(call: Call, path: string, seen: number): void {
    if (this.#order.uncertain.subtree(path, call.zxid)) excuse(this.#findings, LOOSELY);
    else {
      const countAt = (zxid: number): string =>
        `${this.#timeline.subtreeAt(path, zxid).length - 1}`;
      this.#compare(call, seen, 'it counts', `${call.count}`, countAt);
    }
  }

  /** Servers update the usage of `subject` only while it has limits. */
  usage(call: Call, subject: string, seen: number): void {
    const isLimited = this.#timeline.statAt(limitsPath(subject), call.zxid) !== NO_STAT;
    if (call.op !== 'getData' || !isLimited || this.#order.uncertain.subtree(subject, call.zxid)) {
      excuse(this.#findings, LOOSELY);
      return;
    }
    const { count, bytes } = parseQuota(bytesOfText(call.data ?? ''));
    this.#compare(call, seen, 'it counts', `${count} nodes with ${bytes} bytes`, (zxid) => {
      const states = this.#timeline.subtreeAt(subject, zxid);
      const sum = states.reduce((total, { data }) => total + (data?.length ?? 0), 0);
      return `${states.length} nodes with ${sum} bytes`;
    });
  }

  /** The server compares the prefix as a text, and not as a path. */
  ephemerals(call: Call, prefix: string, seen: number): void {
    const { children, connection } = call;
    const { id } = connection.session;
    const isCertain = (path: string): boolean => !this.#order.uncertain.node(path, call.zxid);
    const asked = [...this.#timeline.everOwnedBy(id)].filter(
      (path) => path.startsWith(prefix.trim() === '' ? '/' : prefix) && isCertain(path),
    );
    const listed = children === undefined ? [] : namesOf(children).filter(isCertain);
    this.#compare(call, seen, 'it lists', listText(listed), (zxid) => {
      const isOwned = (path: string): boolean => {
        const stat = this.#timeline.statAt(path, zxid);
        return stat !== NO_STAT && this.#stats.owner(stat) === id;
      };
      return listText(asked.filter(isOwned));
    });
  }

  /** Servers also list addresses and certificates, which the journal does not have. */
  users(call: Call, { ids }: Caller): void {
    const listed = (call.users ?? []).filter((user) => /^(digest|sasl):/.test(user));
    const due = ids.map((id) => id.replace(/^(digest:[^:]*):.*/s, '$1'));
    this.#compare(call, call.zxid, 'it lists', listText(listed), () => listText(due));
  }

  #compare(
    call: Call,
    seen: number,
    verb: string,
    shown: string,
    dueAt: (zxid: number) => string,
  ): void {
    const due = dueAt(call.zxid);
    if (shown === due) return;
    const { txns } = this.#order;
    const first = firstIndex(txns.length, (place) => txns.zxidAt(place) > seen);
    for (let place = first; place < txns.length && txns.zxidAt(place) <= call.zxid; place++) {
      if (shown !== dueAt(txns.zxidAt(place) - 1)) continue;
      this.#findings.count('reads behind their own header');
      return;
    }
    const wording = wrongAnswer(call, `${verb} ${shown}, should be ${due}`);
    this.#findings.add({ ...factsOf(call), kind: 'state-that-never-was', ...wording });
  }
}
