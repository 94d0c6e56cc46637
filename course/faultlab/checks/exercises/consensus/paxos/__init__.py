"""The Paxos acceptor and proposer."""
