package node

import (
	"testing"
	"testing/synctest"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
)

func TestAmbiguousNameRemovesNoMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 1, 1)
		id := l.node("worker-1").ID().String()
		shortID := id[:16]
		check(t, join(l.ctx, l.joining(l.token("worker", ""), shortID)))
		remove := func(name string) error {
			_, err := l.op.Cluster.Remove(l.ctx, &rppv1.RemoveRequest{Node: name})
			return err
		}
		wantCode(t, "one worker's name, which begins another worker's ID", remove(shortID), fault.CodeField)
		if workers := l.leader().view.Workers(); len(workers) != 2 {
			t.Fatalf("%d of 2 workers are left", len(workers))
		}
		check(t, remove(id))
		check(t, remove(shortID))
	})
}
