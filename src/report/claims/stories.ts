/** The counterexamples behind the page's first entries, in plain words. Each key is a claim and the length of its trace. */
import type { PageSentence } from './input.ts';

export const stories: Readonly<Record<string, PageSentence>> = {
  'G6 3': {
    en: 'Servers s1 and s3 commit write 1, and the writer gets its response. A client then reads from s2, which does not have the write yet and returns the old value 0.',
    zh: 's1 和 s3 提交了写入 1，写入方得到应答。随后客户端从 s2 读取；s2 还没有这次写入，返回了旧值 0。',
  },
  'G6 5': {
    en: 'Servers s2 and s3 elect a new leader and commit write 1. The old leader s1 has not noticed. It responds to sync without asking a majority, and then returns the old value 0.',
    zh: 's2 和 s3 选出新的领导者，并提交了写入 1。旧的领导者 s1 还没有察觉：它不询问多数派就应答了 sync，随后返回旧值 0。',
  },
  'R1 5': {
    en: 'Client c1 gets the lock, and then its session expires. Client c2 gets the lock before c1 has noticed, so both believe that they hold it.',
    zh: '客户端 c1 得到锁，随后会话过期。c1 还没有察觉，c2 就得到了锁，于是两者都以为自己持有锁。',
  },
  'R1 7': {
    en: 'The session of c1 expires, and c2 gets the lock and writes. Then c1 writes too, and the storage accepts the write because it does not check the token.',
    zh: 'c1 的会话过期，c2 得到锁并写入。随后 c1 也写入；存储不检查令牌，于是接受了。',
  },
  'Z3 13': {
    en: 'Server s1 becomes the leader and proposes a write. Its follower s2 acknowledges the write without logging it, so s1 commits a write that no majority has stored.',
    zh: 's1 成为领导者并提议一次写入。跟随者 s2 没有写日志就确认了，于是 s1 提交了一次多数派并未保存的写入。',
  },
  'Z4 18': {
    en: 'The leader s1 logs a write, and loses its majority before it can commit the write. It is then elected again with s3, and commits the write in the new epoch.',
    zh: '领导者 s1 记录了一次写入，还没提交就失去了多数派。随后它在 s3 的支持下再次当选，并在新的纪元提交了这次写入。',
  },
  'Q5 3': {
    en: 'The leader s1 is cut off, and the other two servers elect s2. Server s1 has not noticed yet, and still believes that it leads.',
    zh: '领导者 s1 被隔离，另外两台服务器选出了 s2。s1 还没有察觉，仍以为自己是领导者。',
  },
  'D14 2': {
    en: 'Two members join before the watching client reads the list again, so the client never sees the list with only the first member.',
    zh: '监听的客户端重新读取列表之前，两个成员先后加入，所以它从未看到只有第一个成员的列表。',
  },
  'P10 12': {
    en: 'Proposer p1 learns that a2 has accepted v1, but proposes its own v2 anyway. Acceptors a1 and a2 accept v2, and a3 then accepts v1. Each value has now been accepted by a majority.',
    zh: '提案者 p1 得知 a2 已接受 v1，却仍提议自己的 v2。a1 和 a2 接受了 v2，随后 a3 接受了 v1。于是两个值都被多数派接受过。',
  },
};
