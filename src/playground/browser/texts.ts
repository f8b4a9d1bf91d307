/** Everything that the page says, in its languages. */
import { letterOf } from '../acts.ts';
import type { JudgedCall } from '../judge.ts';
import type { Step } from '../model-play.ts';
import type { Note } from '../notes.ts';
import type { Language } from '../scenes.ts';

const en = {
  about: 'Real ZooKeeper-compatible servers, running in this page',
  claims: 'True or false?',
  share: 'Copy link',
  copied: 'Copied',
  otherLanguage: '中文',
  match: 'The match',
  time: 'Time',
  play: 'Play',
  halt: 'Pause',
  step: '+0.1 s',
  pace: 'Speed',
  slower: 'Very slow',
  slow: 'Slow',
  real: 'Real time',
  click: 'Click a server to',
  kill: 'stop it',
  losePower: 'power it off',
  pause: 'pause it',
  cut: 'cut it off',
  setClock: 'set its clock',
  repair: 'Repair all',
  questions: 'Guess first, then see',
  events: 'What happened',
  servers: 'Servers',
  work: 'Clients',
  register: 'write and read',
  lock: 'share a lock',
  'unfenced-lock': 'share a lock; the store does not check it',
  store: 'The store that the lock guards',
  holds: 'lock {grant}',
  waits: 'waits',
  taken: '{server} writes with lock {grant}',
  overwrites: '{server} overwrites it with lock {grant}',
  refused: '{server} is refused with lock {grant}',
  lockLead:
    'The clients take turns with a lock. The one that has it writes to a store outside ZooKeeper. Click a client to pause it.',
  oneStep: 'One step',
  modelLead:
    'This is a model of Paxos. Proposers (P) ask acceptors (A), and a value is chosen when two of the three accept it. The model checker has just found these steps in this page.',
  wants: 'wants {value}',
  promised: 'promised {ballot}',
  accepted: 'has {value} ({ballot})',
  bug: 'Bug',
  noBug: 'none',
  'half-is-enough': 'half is enough',
  'ack-before-flush': 'answer before the disk has it',
  write: 'Write a new value',
  read: 'Read the newest value',
  plainRead: 'Read this server’s copy',
  'cut-client': 'Cut its connection',
  'join-client': 'Restore its connection',
  'pause-client': 'Pause this client',
  'resume-client': 'Wake this client',
  title: 'Stop a server. See who takes over.',
  lead: 'Each server keeps a copy of one value, and its client writes and reads it. A majority of servers must agree to every write. Click a client for more.',
  leave: 'More questions',
  right: 'Right.',
  wrong: 'Not quite.',
  watch: 'Watch.',
  leading: 'leader',
  votes: 'votes for',
  looking: 'looks for a leader',
  dead: 'stopped',
  paused: 'paused',
  wrote: 'wrote',
  got: 'read',
  unanswered: 'no answer',
  isCut: 'cut off',
  clock: 'clock {hours} h',
  nothing: 'nothing',
  answered: 'answered',
  vote: 'vote',
  writing: 'write',
  other: 'other message',
  ended: 'The match ends after ten minutes. Choose the number of servers to start another one.',
  foreignLink:
    'This link shows a match of build {link}. This page is build {page} and would play a different one, so it starts a new match. Open the link in the page that made it.',
  brokenLink: 'This link is incomplete, so a new match starts. Copy the whole link and try again.',
};

const zh: typeof en = {
  about: '兼容 ZooKeeper 的真实服务器，就在本页中运行',
  claims: '对还是错？',
  share: '复制链接',
  copied: '已复制',
  otherLanguage: 'English',
  match: '对局',
  time: '时间',
  play: '播放',
  halt: '暂停',
  step: '+0.1 秒',
  pace: '速度',
  slower: '很慢',
  slow: '慢',
  real: '实时',
  click: '点击服务器',
  kill: '使其宕机',
  losePower: '使其断电',
  pause: '使其暂停',
  cut: '将其隔离',
  setClock: '拨动时钟',
  repair: '全部修复',
  questions: '先猜，再看',
  events: '发生了什么',
  servers: '服务器',
  work: '客户端',
  register: '读写一个值',
  lock: '共用一把锁',
  'unfenced-lock': '共用一把锁，存储不检查编号',
  store: '锁保护的存储',
  holds: '{grant} 号锁',
  waits: '等待',
  taken: '{server} 用 {grant} 号锁写入',
  overwrites: '{server} 用 {grant} 号锁将其覆盖',
  refused: '{server} 的 {grant} 号锁被拒绝',
  lockLead:
    '客户端轮流使用一把锁。持有锁的客户端向 ZooKeeper 之外的存储写入。点击客户端可以让它暂停。',
  oneStep: '走一步',
  modelLead:
    '这是 Paxos 的模型。提案者（P）询问表决者（A），三个表决者中有两个接受，值就选定。这些步骤是模型检查器刚刚在本页中找到的。',
  wants: '想要 {value}',
  promised: '已承诺 {ballot}',
  accepted: '持有 {value}（{ballot}）',
  bug: '缺陷',
  noBug: '无',
  'half-is-enough': '一半就算多数',
  'ack-before-flush': '磁盘写妥之前就应答',
  write: '写入新值',
  read: '读取最新值',
  plainRead: '读取这台服务器的副本',
  'cut-client': '断开它的连接',
  'join-client': '修复它的连接',
  'pause-client': '暂停这个客户端',
  'resume-client': '唤醒这个客户端',
  title: '点停一台服务器，看看谁来接替。',
  lead: '每台服务器保存同一个值的副本，它的客户端不断读写这个值。每次写入都必须得到多数服务器的同意。点击客户端还有更多操作。',
  leave: '更多问题',
  right: '答对了。',
  wrong: '不完全对。',
  watch: '请看。',
  leading: '领导者',
  votes: '投票给',
  looking: '寻找领导者',
  dead: '已宕机',
  paused: '已暂停',
  wrote: '写入',
  got: '读到',
  unanswered: '无应答',
  isCut: '已断开',
  clock: '时钟 {hours} 小时',
  nothing: '空',
  answered: '得到应答',
  vote: '投票',
  writing: '写入',
  other: '其他消息',
  ended: '对局在十分钟后结束。选择服务器数量即可开始新的一局。',
  foreignLink:
    '此链接来自构建版本 {link} 的对局。本页是构建版本 {page}，会得到不同的对局，因此开始了新的一局。请在生成该链接的页面中打开它。',
  brokenLink: '此链接不完整，因此开始了新的一局。请复制完整链接后重试。',
};

export type Texts = typeof en;

export const texts: Readonly<Record<Language, Texts>> = { en, zh };

/** Puts facts into the places of a text that name them in braces. */
export function fill(text: string, facts: Readonly<Record<string, string>>): string {
  return text.replace(/\{(\w+)\}/g, (_, name: string) => facts[name] ?? `{${name}}`);
}

/** With its sign: `+1`. */
export function hoursOf(offsetMs: number): string {
  const hours = Math.round(offsetMs / 36_000) / 100;
  return hours > 0 ? `+${hours}` : `${hours}`.replace('-', '−');
}

/** `A, B and C`. */
export function listOf(nodes: readonly number[], language: Language): string {
  const letters = [...nodes].sort((a, b) => a - b).map(letterOf);
  if (language === 'zh') return letters.join('、');
  const last = letters.pop() ?? '';
  return letters.length === 0 ? last : `${letters.join(', ')} and ${last}`;
}

/** Undefined for what the page does not mention. */
export function sentenceOf(note: Note, language: Language): string | undefined {
  const isChinese = language === 'zh';
  if (note.kind === 'two-holders') {
    const clients = listOf(note.clients, language);
    return isChinese
      ? `${clients} 的客户端都以为自己持有锁。`
      : `The clients of ${clients} both believe that they have the lock.`;
  }
  if (note.kind === 'written-anyway') {
    return isChinese
      ? `${note.value} 仍然写入了：多数服务器保存了它。`
      : `${note.value} was written all the same: a majority has it.`;
  }
  if ('nodes' in note) {
    const nodes = listOf(note.nodes, language);
    if (note.kind === 'mend') return isChinese ? '网络已修复。' : 'The network is healed.';
    return isChinese
      ? `${nodes} 被隔离。`
      : `${nodes} ${note.nodes.length > 1 ? 'are' : 'is'} cut off.`;
  }
  const server = letterOf(note.node);
  switch (note.kind) {
    case 'first-write':
      return isChinese
        ? `新领导者之下的第一次写入：${server} 的客户端写入 ${note.value}。`
        : `The first write under the new leader: ${server}’s client wrote ${note.value}.`;
    case 'first-read': {
      const value = note.value ?? texts[language].nothing;
      return isChinese
        ? `新领导者之下的第一次读取：${server} 的客户端读到 ${value}。`
        : `The first read under the new leader: ${server}’s client read ${value}.`;
    }
    case 'no-answer':
      return isChinese
        ? `${server} 的客户端写入 ${note.value}，没有得到应答。`
        : `${server}’s client gets no answer to its write of ${note.value}.`;
    case 'kill':
    case 'lose-power': {
      const wasLeader = note.wasLeading ? (isChinese ? '（领导者）' : ', the leader,') : '';
      if (note.kind === 'kill')
        return isChinese ? `${server}${wasLeader}宕机。` : `${server}${wasLeader} stops.`;
      return isChinese ? `${server}${wasLeader}断电。` : `${server}${wasLeader} loses power.`;
    }
    case 'start':
      return isChinese ? `${server} 重新启动。` : `${server} starts again.`;
    case 'pause':
      return isChinese ? `${server} 暂停。` : `${server} is paused.`;
    case 'resume':
      return isChinese ? `${server} 继续运行。` : `${server} goes on.`;
    case 'set-clock':
      if (note.offsetMs === 0)
        return isChinese ? `${server} 的时钟已校准。` : `${server}’s clock is right again.`;
      return isChinese
        ? `${server} 的时钟被拨动 ${hoursOf(note.offsetMs)} 小时。`
        : `${server}’s clock is set wrong by ${hoursOf(note.offsetMs)} h.`;
    case 'cut-client':
      return isChinese ? `${server} 的客户端断开连接。` : `${server}’s client is cut off.`;
    case 'join-client':
      return isChinese
        ? `${server} 的客户端恢复连接。`
        : `${server}’s client reaches its server again.`;
    case 'pause-client':
      return isChinese ? `${server} 的客户端暂停。` : `${server}’s client stands still.`;
    case 'resume-client':
      return isChinese ? `${server} 的客户端继续运行。` : `${server}’s client goes on.`;
    case 'leads':
      return isChinese
        ? `${server} 成为第 ${note.epoch} 任领导者。`
        : `${server} is elected, the leader of epoch ${note.epoch}.`;
    case 'steps-down':
      return isChinese
        ? `${server} 失去多数派，退位。`
        : `${server} has no majority and steps down.`;
    case 'discards': {
      const values = note.values.join(', ');
      return isChinese
        ? `${server} 丢弃 ${values}：多数派从未保存它。`
        : `${server} discards ${values}: no majority had it.`;
    }
    case 'crashes':
      return isChinese
        ? `${server} 自行终止：${note.reason}`
        : `${server} ended by itself: ${note.reason}`;
    case 'looks':
      return undefined;
  }
}

/** One step of a Paxos model. */
export function stepSentence(step: Step, language: Language): string {
  const { kind, value, ballot, reported, isMistaken } = step;
  const [p, a] = [`P${step.proposer}`, `A${step.acceptor}`];
  if (language === 'zh') {
    switch (kind) {
      case 'begin':
        return `${p} 以编号 ${ballot} 发起提案。`;
      case 'promise':
        return `${a} 承诺编号 ${ballot}${reported ? `，并告知已有 ${reported.value}` : ''}。`;
      case 'refuse':
        return `${a} 拒绝 ${p} 的编号 ${ballot}：它承诺过更大的编号。`;
      case 'propose':
        return isMistaken ? `${p} 犯了错误，提议 ${value}。` : `${p} 提议 ${value}。`;
      case 'accept':
        return `${a} 接受编号 ${ballot} 的 ${value}。`;
      case 'elect':
        return `${p} 当选为领导者。`;
      case 'return':
        return `回到提问时：这次 ${p} 不犯错误。`;
    }
  }
  switch (kind) {
    case 'begin':
      return `${p} begins with number ${ballot}.`;
    case 'promise':
      return `${a} promises number ${ballot}${reported ? `, and reports ${reported.value}` : ''}.`;
    case 'refuse':
      return `${a} refuses number ${ballot} of ${p}: it has promised a higher one.`;
    case 'propose':
      return isMistaken ? `By mistake, ${p} proposes ${value}.` : `${p} proposes ${value}.`;
    case 'accept':
      return `${a} accepts ${value} with number ${ballot}.`;
    case 'elect':
      return `${p} is elected as leader.`;
    case 'return':
      return `Back to the question: now ${p} makes no mistake.`;
  }
}

/** The umpire's verdict on the values that the acceptors have chosen. */
export function ruledChosen(chosen: readonly string[], language: Language): string {
  const [first = '', second] = chosen;
  if (language === 'zh') {
    if (second !== undefined) return `选定了两个值：${first} 和 ${second}。`;
    return first === '' ? '还没有选定任何值。' : `选定了 ${first}：多数派接受了它。`;
  }
  if (second !== undefined) return `Two values are chosen: ${first} and ${second}.`;
  return first === ''
    ? 'No value is chosen yet.'
    : `${first} is chosen: a majority has accepted it.`;
}

/** One call as evidence: `A’s client read 6`. */
export function evidenceOf({ client, f, value }: JudgedCall, language: Language): string {
  const server = letterOf(client);
  if (f === 'store') {
    return language === 'zh'
      ? `${server} 的客户端用 ${value} 号锁写入`
      : `${server}’s client wrote with lock ${value}`;
  }
  const shown = value ?? texts[language].nothing;
  if (language === 'zh') return `${server} 的客户端${f === 'write' ? '写入' : '读到'} ${shown}`;
  return `${server}’s client ${f === 'write' ? 'wrote' : 'read'} ${shown}`;
}

/** The umpire's verdict on `calls` answers: could one server alone have given them? */
export function ruled(
  verdict: 'in' | 'out' | 'unsure',
  calls: number,
  language: Language,
  isLock = false,
): string {
  if (isLock) {
    if (language === 'zh') {
      return verdict === 'out'
        ? '旧的持锁者覆盖了新持锁者的数据：'
        : `到目前为止 ${calls} 次存储写入，没有旧的持锁者覆盖新数据。`;
    }
    return verdict === 'out'
      ? 'An earlier holder of the lock has overwritten the data of a later one:'
      : `${calls} uses of the store so far. No earlier holder has overwritten newer data.`;
  }
  if (language === 'zh') {
    if (verdict === 'out') return '如果只有一台服务器，绝不会依次给出这些应答：';
    if (verdict === 'unsure') return '未应答的写入太多，裁判无法判定。';
    return `到目前为止 ${calls} 次调用，应答和只有一台服务器时一样。`;
  }
  if (verdict === 'out')
    return 'One server alone would never answer like this, one after the other:';
  if (verdict === 'unsure') return 'Too many writes got no answer. The umpire cannot decide.';
  return `${calls} calls so far, answered as if there were only one server.`;
}
