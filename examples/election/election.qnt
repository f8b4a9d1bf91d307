// The model of model.ts in Quint. The names of the actions and of the `nondet` values are those that the driver uses.
module election {
  type Message = { kind: str, from: str, candidate: str, term: int }
  pure val NODES = Set("n1", "n2", "n3")

  var nodes: str -> { term: int, votedFor: str, role: str }
  var sent: Set[Message]

  val requests = sent.filter(m => m.kind == "request")
  val votes = sent.filter(m => m.kind == "vote")
  def mayVote(n: str, m: Message): bool =
    val own = nodes.get(n)
    own.term < m.term or (own.term == m.term and own.votedFor == m.candidate)

  action init = all {
    nodes' = NODES.mapBy(_ => { term: 0, votedFor: "none", role: "follower" }),
    sent' = Set(),
  }

  action campaign = {
    nondet n = NODES.oneOf()
    nondet term = 1.to(2).oneOf()
    all {
      term > nodes.get(n).term,
      nodes' = nodes.set(n, { term: term, votedFor: n, role: "candidate" }),
      sent' = sent.union(Set({ kind: "request", from: n, candidate: n, term: term })),
    }
  }

  action vote = {
    nondet n = NODES.oneOf()
    nondet m = requests.oneOf()
    all {
      m.from != n,
      mayVote(n, m),
      nodes' = nodes.set(n, { term: m.term, votedFor: m.candidate, role: "follower" }),
      sent' = sent.union(Set({ ...m, kind: "vote", from: n })),
    }
  }

  action refuse = {
    nondet n = NODES.oneOf()
    nondet m = requests.oneOf()
    all { not(mayVote(n, m)), nodes' = nodes, sent' = sent }
  }

  action count = {
    nondet m = votes.oneOf()
    all {
      nodes' = nodes.setBy(m.candidate, own =>
        if (own.role == "candidate" and own.term == m.term) { ...own, role: "leader" } else own),
      sent' = sent,
    }
  }

  action restart = {
    nondet n = NODES.oneOf()
    all { nodes' = nodes.setBy(n, own => { ...own, role: "follower" }), sent' = sent }
  }

  action step = any { campaign, vote, refuse, count, restart }

  val oneLeaderInATerm =
    val leaders = NODES.filter(n => nodes.get(n).role == "leader")
    leaders.map(n => nodes.get(n).term).size() == leaders.size()
}
