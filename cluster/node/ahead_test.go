package node

import (
	"errors"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
)

// All clocks run 40 days ahead and are set right again, while the nodes run. Voters, the worker,
// the operator and a validator replace their certificates from the future, and new tokens work.
func TestClocksWereAhead(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 3, 1)
		l.ahead.Store(int64(40 * day))
		l.settled()
		l.validator("early").Close() // it commits commands, and gets certificates, that are dated ahead

		l.ahead.Store(0)
		for _, name := range l.members {
			poll.Until(l.ctx, t, name+"'s certificate", 2*time.Minute, func() error {
				c, err := identity.OpenDir(identity.OS, filepath.Join(l.data(name), "identity")).Load("test")
				if err == nil && c.Invalid(l.now()) {
					err = errors.New("it is not valid")
				}
				return err
			})
		}
		l.settled()
		l.validator("late").Close()
		dir := l.tenants["early"]
		early := l.validator("early")
		defer early.Close()
		if _, err := early.Jobs.List(l.ctx, &rppv1.ListRequest{}); err != nil || l.tenants["early"] != dir {
			t.Errorf("the validator with a certificate from the future did not renew it: %v", err)
		}
	})
}
