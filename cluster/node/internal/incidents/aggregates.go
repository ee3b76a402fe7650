package incidents

import "rpp-node/cluster/state/fsm"

// aggregatesInDoubt lists the heads of histories and the results of aggregations that may depend on a proof that an
// incident covers. A node is released after all proofs below it, so an earlier node cannot depend on such a proof.
func aggregatesInDoubt(s *fsm.State, i *fsm.Incident) (ids [][]byte) {
	seen := map[fsm.JobID]bool{}
	consider := func(id fsm.JobID) {
		if seen[id] || len(ids) == fsm.MaxSuspects {
			return
		}
		seen[id] = true
		if j, ok := s.Job(id); ok && j.State == fsm.Released && j.FinishedMS >= i.SinceMS && j.ContainsFamily(i.Family) {
			ids = append(ids, id[:])
		}
	}
	for _, h := range s.Histories("") {
		consider(h.Head)
	}
	for _, a := range s.Aggregations("") {
		consider(a.Root)
	}
	return ids
}
