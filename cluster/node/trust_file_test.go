package node

import (
	"os"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/internal/membership/trust"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/test/poll"
)

func TestLostTrustFileAdmitsNoRemovedMember(t *testing.T) {
	for name, lose := range map[string]func(path string) error{
		"damaged": func(path string) error { return os.Truncate(path, 40) },
		"missing": os.Remove,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := newLife(t, 3, 1)
				member, _ := l.user("auditor")
				former, formerName := l.user("auditor")
				formerVoter := l.node("voter-3").Identity()
				l.world.remove(formerName)
				l.remove("voter-3")
				time.Sleep(3 * time.Second)
				for _, node := range l.members {
					l.kill(node)
				}
				alone := []string{"voter-2", "worker-1"}
				for _, node := range alone {
					check(t, lose(datadir.Dir(l.data(node)).TrustFile()))
					for range 2 { // The first start must not store an outdated record.
						l.stop(node)
						l.open(node)
						time.Sleep(3 * time.Second)
						if l.serves(node, l.credential(former)) == nil {
							t.Errorf("%s serves a removed auditor", node)
						}
					}
				}
				if l.node("voter-2").view.Admit(formerVoter) == nil {
					t.Error("voter-2 admits a removed voter")
				}
				check(t, l.serves("voter-2", l.credential(member)))

				l.open("voter-1")
				for _, node := range alone {
					poll.True(t, "the file is replaced", func() bool {
						r, err := trust.Load(identity.OS, datadir.Dir(l.data(node)).TrustFile())
						return err == nil && r.HasRemoved(formerVoter.ID)
					})
					check(t, l.serves(node, l.credential(member)))
				}
			})
		})
	}
}
