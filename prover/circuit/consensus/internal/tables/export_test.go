package tables

import (
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/xmss"
)

// Free reports whether nothing binds a cell of vote: the entry of a place without one, the
// record of nobody, the vote of who did not vote.
func (s *Assignment) Free(row, column int) bool {
	r := &s.Rows[row]
	within := func(at, n int) bool { return column >= at && column < at+n }
	isPlace := row < s.Size.Validators+s.Size.Witnesses+s.Size.Reputation
	isFirst := row == 0 || row == s.Size.witnessRow() || row == s.Size.reputationRow()
	isMember := row < s.Size.Validators && r.Real != 0
	switch {
	case column == voteReal:
		return !isPlace // boolean, no more
	case within(voteEntry, gadget.DigestLen):
		return !isPlace || r.Real == 0 && !isFirst
	case within(voteRoot, gadget.DigestLen), within(voteSignature+xmss.KeyAt, gadget.DigestLen):
		return !isMember
	case within(voteSignature+xmss.MessageAt, gadget.DigestLen):
		return false
	case within(voteSecret, voteCount-voteSecret):
		return r.Voted == 0
	}
	return false
}
