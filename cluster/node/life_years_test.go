package node

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/bootstrap"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
)

// lifeYears is how long the gate goes on: past the end of the cluster's first root.
const lifeYears = 10

// forgottenFor is longer than any issuer lasts.
const forgottenFor = 765 * day

// TestYearsGate takes a cluster through ten years of certificates. The clock jumps; between
// the jumps nodes sleep, restart, leave and join, people come back, and those whose
// certificates count no more try all that they could do once.
func TestYearsGate(t *testing.T) {
	testenv.Gate(t, "gate-years")
	synctest.Test(t, func(t *testing.T) {
		l := newLife(t, 3, 1)
		founded := l.now()
		chapters := []func(time.Duration){l.awake, l.workerSleeps, l.rolling, l.off, l.voterSleeps, l.memberLeaves}
		l.forgotten()
		steps := max(2*len(chapters), testenv.Scaled(t, 8*len(chapters)))
		began := l.now()
		span := founded.Add(lifeYears * 366 * day).Sub(began)
		for i := range steps {
			until := began.Add(span / time.Duration(steps) * time.Duration(i+1))
			chapters[i%len(chapters)](until.Sub(l.now()))
			l.tend()
			if i == steps*2/3 {
				l.disaster()
			}
			l.probe()
			if i%4 == 0 {
				l.work()
			}
			t.Logf("%s: step %d of %d, voters %v, lockouts=%d expired_accepted=%d revoked_accepted=%d",
				l.now().Format(time.DateOnly), i+1, steps, l.voters(), l.lockouts, l.expired, l.revoked)
		}
		years := int(l.now().Sub(founded) / (365 * day))
		if l.recovered == 0 {
			t.Error("the cluster did not come back from the loss of its voters")
		}
		fmt.Printf("years years=%d lockouts=%d expired_accepted=%d revoked_accepted=%d recovered=%d\n", years, l.lockouts, l.expired, l.revoked, l.recovered)
	})
}

func (l *life) jump(d time.Duration) { l.ahead.Add(int64(d)) }

// awake is a time in which nothing happens but that certificates end. Those who were there
// before are kept as ghosts.
func (l *life) awake(d time.Duration) {
	l.operator().Close()
	l.haunt("the operator", datadir.OperatorDir(l.data(l.voters()[0])), false)
	l.haunt(l.members[0], l.data(l.members[0]), false)
	l.haunt(l.members[len(l.members)-1], l.data(l.members[len(l.members)-1]), false)
	if dir := l.tenants["acme"]; dir != "" {
		l.haunt("a validator", dir, false)
	}
	l.jump(d)
}

func (l *life) sleeps(name string, d time.Duration) {
	l.stop(name)
	l.jump(d)
	l.settled()
	l.start(name)
}

func (l *life) workerSleeps(d time.Duration) { l.sleeps(l.members[len(l.members)-1], d) }

func (l *life) voterSleeps(d time.Duration) { l.sleeps(l.voters()[1], d) }

// rolling restarts every node, one by one.
func (l *life) rolling(d time.Duration) {
	l.jump(d)
	for _, name := range l.members {
		l.settled()
		l.stop(name)
		l.start(name)
	}
}

// off is a time in which no node runs.
func (l *life) off(d time.Duration) {
	for _, name := range l.members {
		l.kill(name)
	}
	l.jump(d)
	l.start(l.members...)
}

// forgotten is a time without power that outlasts every certificate but the root's. Its holder
// signs the issuer of one voter in its data directory, and all others come back by that.
func (l *life) forgotten() {
	for _, name := range l.members {
		l.kill(name)
	}
	l.jump(forgottenFor)
	if _, err := bootstrap.SignIssuerIn(l.data(l.voters()[0]), l.root, identity.OS, l.now, rand.Reader); err != nil {
		l.lockedOut("everybody", err)
		l.t.FailNow()
	}
	l.start(l.members...)
	l.settled()
	l.followed()
}

// memberLeaves removes a voter, a worker or a person, who goes on trying, and lets another in.
func (l *life) memberLeaves(d time.Duration) {
	l.jump(d)
	l.settled()
	voters := l.voters()
	leaves := voters[len(voters)-1] // who has been there longest: the founder first
	if l.joins%3 == 2 {
		leaves = l.members[len(l.members)-1]
	}
	l.haunt(leaves, l.data(leaves), true)
	l.remove(leaves)
	l.newcomer(kindOf(leaves))
}

// moveLeadershipFrom moves the leadership away from a node, if that node has it.
func (l *life) moveLeadershipFrom(ctx context.Context, o *caller.Caller, name string) error {
	switch n := l.leading(); {
	case n == nil:
		return errors.New("there is no leader")
	case n.Name() != name:
		return nil
	}
	_, err := o.Cluster.TransferLeadership(ctx, &rppv1.TransferLeadershipRequest{})
	return err
}

// remove takes a node out. The node may win an election in between.
func (l *life) remove(name string) {
	l.asOperator("removing "+name, func(ctx context.Context, o *caller.Caller) error {
		if err := l.moveLeadershipFrom(ctx, o, name); err != nil {
			return err
		}
		_, err := o.Cluster.Remove(ctx, &rppv1.RemoveRequest{Node: name})
		return err
	})
	l.kill(name)
	for i, n := range l.members {
		if n == name {
			l.members = append(l.members[:i:i], l.members[i+1:]...)
			break
		}
	}
}

// backup returns a backup of the cluster.
func (l *life) backup() *bytes.Buffer {
	var saved *savedBackup
	l.asOperator("making a backup", func(_ context.Context, o *caller.Caller) (err error) {
		// Like the command, the backup fails only if a transfer stalls. On a slow link, the proofs take minutes.
		saved, err = saveBackup(l.ctx, o)
		return err
	})
	if saved == nil {
		l.t.FailNow() // asOperator has reported the error.
	}
	return bytes.NewBuffer(saved.file)
}

// backedUpState returns the part of a backup that the call Restore takes.
func (l *life) backedUpState() []byte {
	state, err := raft.ReadBackup(l.backup())
	check(l.t, err)
	return state.Bytes
}

// disaster takes all voters and their disks. What is left is a backup, the root and the other
// members.
func (l *life) disaster() {
	v := l.validator("acme")
	defer v.Close()
	before, err := v.Jobs.List(l.ctx, &rppv1.ListRequest{})
	if err != nil {
		l.fatal(err)
	}
	saved := l.backup()
	for _, name := range l.voters() {
		l.haunt(name, l.data(name), true)
	}
	l.rebuildFrom(saved)
	again := l.validator("acme")
	defer again.Close()
	after, err := again.Jobs.List(l.ctx, &rppv1.ListRequest{})
	if err != nil || len(after.Jobs) != len(before.Jobs) {
		l.fail("after the loss of all voters: %v, %d jobs, before it %d", err, len(after.GetJobs()), len(before.Jobs))
		return
	}
	l.work()
	l.recovered++
}

// tend does what health asks for: what only the root's holder can renew.
func (l *life) tend() {
	l.settled()
	l.followed()
	replace := l.root.NotAfter().Sub(l.now()) < 365*day
	if replace {
		var err error
		if l.root, err = l.root.Succeed(); err != nil {
			l.fatal(err)
		}
	}
	if replace || l.issuer(l.awaitLeader()).Top().NotAfter.Sub(l.now()) < 365*day {
		l.sign()
	}
}

// sign has the root's holder sign a new issuer, and waits until every node pins the root.
func (l *life) sign() {
	l.asOperator("signing the issuers anew", func(ctx context.Context, o *caller.Caller) error {
		_, err := caller.SignIssuer(ctx, o, l.root)
		return err
	})
	l.followed()
	for _, name := range l.members {
		poll.True(l.t, name+" pins the root", func() bool { return l.node(name).identity.Keeper.Current().Roots()[0].Equal(l.root.Root()) })
	}
}

func (l *life) issuer(voter string) *identity.CA { return l.node(voter).identity.Issuer() }

// followed waits until all voters have the same issuer.
func (l *life) followed() {
	l.t.Helper()
	l.until("all voters have the same issuer", func() error {
		voters := l.voters()
		for _, name := range voters {
			if !l.issuer(name).Chain()[0].Equal(l.issuer(voters[0]).Chain()[0]) {
				return fmt.Errorf("%s and %s differ", name, voters[0])
			}
		}
		return nil
	})
}

// work has a job proved.
func (l *life) work() {
	v := l.validator("acme")
	defer v.Close()
	ctx, cancel := context.WithTimeout(l.ctx, time.Minute)
	defer cancel()
	l.release(ctx, v, l.witness())
}

// kindOf is the role in a node's name.
func kindOf(name string) string {
	kind, _, _ := strings.Cut(name, "-")
	return kind
}
