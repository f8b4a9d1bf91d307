/** What engineers most often believe wrongly, and what is true instead. The page opens with it. */
import type { PageSentence } from './input.ts';

export interface Lead {
  /** Id of the claim whose evidence shows it. */
  readonly claim: string;
  /** A scene of the playground, if another one than that of the claim shows it better. */
  readonly scene?: string;
  readonly belief: PageSentence;
  /** The belief holds under a condition. Otherwise it is false. */
  readonly isSometimesTrue?: true;
  readonly truth: PageSentence;
}

export const leads: readonly Lead[] = [
  {
    claim: 'G6',
    belief: { en: 'A read returns the newest value.', zh: '读到的总是最新的值。' },
    truth: {
      en: 'Each server handles reads from its own copy, so a client of a server that was just cut off can read a value that has already been replaced.',
      zh: '每台服务器用自己的副本回答读取，所以连在刚被隔离的服务器上的客户端，可能读到已经被覆盖的值。',
    },
  },
  {
    claim: 'R1',
    isSometimesTrue: true,
    belief: { en: 'A lock has one holder at a time.', zh: '同一时刻只有一个客户端持有锁。' },
    truth: {
      en: 'A holder that was paused for longer than its session resumes and keeps writing at the same time as the next holder, unless the storage checks fencing tokens.',
      zh: '持有者如果暂停得比会话还久，醒来后会和下一个持有者同时写入，除非存储检查栅栏令牌（fencing token）。',
    },
  },
  {
    claim: 'Q2',
    belief: { en: 'Four servers are safer than three.', zh: '四台服务器比三台更安全。' },
    truth: {
      en: 'Both survive the loss of one server but not of two, because a majority of four is three.',
      zh: '两者都只能承受一台宕机，因为四台的多数派是三台。',
    },
  },
  {
    claim: 'Z4',
    isSometimesTrue: true,
    scene: 'no-answer',
    belief: {
      en: 'A write that got no response did not happen.',
      zh: '没有得到应答的写入就没有发生。',
    },
    truth: {
      en: 'It may have happened, and if it has not, the next leader may still commit it.',
      zh: '它可能已经发生；即使还没有，下一任领导者也可能提交它。',
    },
  },
  {
    claim: 'Z3',
    isSometimesTrue: true,
    belief: {
      en: 'A write is safe once a majority has it.',
      zh: '多数派收到一次写入之后，它就安全了。',
    },
    truth: {
      en: 'If the majority has it only in memory, a power failure of all servers erases it, although the client was told that it succeeded.',
      zh: '如果多数派只把它放在内存里，全部断电就会让它消失，尽管客户端早已得到应答。',
    },
  },
  {
    claim: 'Q5',
    isSometimesTrue: true,
    belief: { en: 'There is only one leader.', zh: '任何时刻只有一个领导者。' },
    truth: {
      en: 'A leader that was cut off believes for a moment that it still leads while the others elect a new one, but it can no longer commit anything.',
      zh: '被隔离的领导者一度仍以为自己是领导者，而其他服务器已经选出新的；不过它什么也提交不了。',
    },
  },
  {
    claim: 'R12',
    belief: {
      en: 'ZooKeeper notices when a service hangs.',
      zh: '服务卡死时，ZooKeeper 会发现。',
    },
    truth: {
      en: 'It notices only that a session has ended, and a service that hangs can keep its session alive.',
      zh: '它只能发现会话结束，而卡死的服务仍然可以保持会话。',
    },
  },
  {
    claim: 'D4',
    belief: {
      en: 'An ephemeral node disappears with the connection of its client.',
      zh: '客户端的连接一断开，它的临时节点就消失。',
    },
    truth: {
      en: 'It disappears with the session, so after a crash other clients still see it until the session times out.',
      zh: '临时节点随会话消失，所以客户端崩溃之后，其他客户端在会话超时之前仍会看到它。',
    },
  },
  {
    claim: 'D14',
    belief: { en: 'A watch reports every change.', zh: '监听会报告每一次变化。' },
    truth: {
      en: 'A watch fires once. Changes that happen before the client sets it again are not reported, so the client is only sure to see the latest state.',
      zh: '它只触发一次，客户端再次监听之前的变化不会逐一报告；只有最后的状态一定会看到。',
    },
  },
  {
    claim: 'P10',
    belief: {
      en: 'In Paxos, a proposer with a majority of promises may propose its own value.',
      zh: 'Paxos 中，得到过半承诺的提案者可以提出自己的值。',
    },
    truth: {
      en: 'It must adopt the value of the highest-numbered proposal that the promises report, or two different values can be chosen.',
      zh: '它必须沿用承诺中编号最大的提案的值，否则可能选出两个不同的值。',
    },
  },
];
