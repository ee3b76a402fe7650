package policy

import (
	"context"
	"crypto/ed25519"
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api"
	"rpp-node/cluster/config"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

const (
	day      = 24 * time.Hour
	leaseKey = "advanced.lease"
)

// memoryDisk implements identity.FS.
type memoryDisk map[string][]byte

func (d memoryDisk) Read(path string, _ int) ([]byte, fs.FileMode, error) {
	if d[path] == nil {
		return nil, 0, fs.ErrNotExist
	}
	return d[path], 0o600, nil
}

func (d memoryDisk) WriteAtomic(path string, data []byte, _ fs.FileMode) error {
	d[path] = data
	return nil
}

// cluster has voters that share a state machine and a clock. The voter with the index leader leads.
type cluster struct {
	self.Committer
	self.Recorder
	t       *testing.T
	machine *fsm.Machine
	index   uint64
	now     time.Time
	voters  []*Keeper
	leader  int
	reports reporting.Table

	refusal error // of the log
	audited int
	lease   time.Duration // of the scheduler
}

// newCluster makes a cluster of a log version with a voter for each file. From fsm.SettingsVersion on, the first voter has
// founded it. Before that version, the last leader has put its own retention into the state, which is that of the first voter.
func newCluster(t *testing.T, version uint32, files ...config.Config) *cluster {
	c := &cluster{t: t, now: time.UnixMilli(1000), index: 1}
	c.machine = fsm.NewMachine("cluster", c.check)
	c.machine.SetVoters(1, []fsm.NodeID{{1}})
	c.commit(&fsm.Finalise{Version: version})
	for _, file := range files {
		c.join(file)
	}
	commands := c.voters[0].FirstCommands()
	if version < fsm.SettingsVersion {
		commands = commands[:len(commands)-1]
	}
	for _, command := range commands {
		c.commit(command)
	}
	return c
}

func keeping(retention time.Duration) config.Config {
	c := config.Default()
	c.Store.KeepProofs = config.Duration(retention)
	return c
}

func (c *cluster) check(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *cluster) commit(command fsm.Command) {
	c.t.Helper()
	_, err := c.ProposeAs(c.t.Context(), "", command)
	c.check(err)
}

func (c *cluster) ProposeAs(_ context.Context, _ string, command fsm.Command) (*fsm.Result, error) {
	if c.refusal != nil {
		return nil, c.refusal
	}
	command.CommandHeader().NowMS = c.now.UnixMilli()
	encoded, err := fsm.Encode(command)
	c.check(err)
	c.index++
	result := c.machine.Apply(c.index, encoded).(fsm.Result)
	return &result, result.Err
}

func (c *cluster) StepAs(ctx context.Context, who string, command fsm.Command, _ fsm.AuditNote) (*fsm.Result, error) {
	c.audited++
	return c.ProposeAs(ctx, who, command)
}

func (c *cluster) Finish(ctx context.Context, _ api.Caller, command fsm.Command, note fsm.AuditNote, _ proto.Message) (*fsm.Result, error) {
	return c.StepAs(ctx, "operator", command, note)
}

func (c *cluster) RecordAs(_, _, _ string, _ ...string) { c.audited++ }
func (c *cluster) UsedBytes() uint64                    { return 0 }
func (c *cluster) Founded(context.Context) error        { return nil }
func (c *cluster) Linearize(context.Context) error      { return nil }

func (c *cluster) RequireApproval(context.Context, api.Caller, string, ...any) error { return nil }

func (c *cluster) Configure(_ context.Context, s scheduler.Config, _ time.Duration) error {
	c.lease = s.Lease
	return nil
}

// addMember returns the ID of a new member.
func (c *cluster) addMember(name string, role fsm.Role) fsm.NodeID {
	seed := fsm.DigestOf([]byte(name))
	key := fsm.SPKI(ed25519.NewKeyFromSeed(seed[:]).Public().(ed25519.PublicKey))
	c.commit(&fsm.PutMember{NodeID: fsm.NodeIDOf(key), Name: name, Role: role, PublicKey: key})
	return fsm.NodeIDOf(key)
}

func (c *cluster) join(configured config.Config) {
	name := string(rune('a' + len(c.voters)))
	node := &self.Self{
		Name: name, Role: identity.Voter, ID: c.addMember(name, fsm.RoleVoter), Disk: memoryDisk{}, Log: slog.New(slog.DiscardHandler),
		Now: func() time.Time { return c.now }, ChainID: configured.Cluster.ChainID, SecurityFloor: configured.Cluster.SecurityFloor,
	}
	c.voters = append(c.voters, &Keeper{Self: node, Machine: c.machine, Reports: &c.reports, Access: c, Commit: c, Leader: c, Recorder: c, Replica: c})
	c.restart(configured, len(c.voters)-1)
}

// restart starts some voters again with a configuration, a second later.
func (c *cluster) restart(configured config.Config, voters ...int) {
	c.now = c.now.Add(time.Second)
	for _, i := range voters {
		k := c.voters[i]
		k.Self.Config = configured
		k.Own = OpenOwn(k.Self)
	}
}

// agree lets the voters report, the leader decide, and the voters learn the result. The silent voters take no part.
func (c *cluster) agree(silent ...int) {
	c.t.Helper()
	var followers []*Keeper
	for i, k := range c.voters {
		if i != c.leader && !slices.Contains(silent, i) {
			followers = append(followers, k)
			c.reports.Put(k.Self.ID, reporting.Report{At: c.now, Settings: k.Own.Proposal()})
		}
	}
	c.check(c.voters[c.leader].Apply(c.t.Context()))
	for _, k := range followers {
		k.Own.Learn(c.voters[c.leader].Applied())
	}
}

// wantRetention checks the value by which the state machine deletes proofs.
func (c *cluster) wantRetention(when string, want time.Duration) {
	c.t.Helper()
	var got time.Duration
	c.machine.View(func(s *fsm.State) { got = time.Duration(s.Configuration().RetentionMS) * time.Millisecond })
	if got != want {
		c.t.Errorf("%s: proofs are kept for %v, want %v", when, got, want)
	}
}

func (c *cluster) stored() (values settings.Values) {
	c.machine.View(func(s *fsm.State) { values = settings.Stored(s) })
	return values
}

// finalise enables the newest log version.
func (c *cluster) finalise() {
	for _, k := range c.voters {
		c.commit(&fsm.AnnounceVersion{NodeID: k.Self.ID, CommandVersion: fsm.CommandVersion})
	}
	c.index++
	c.machine.SetVoters(c.index, []fsm.NodeID{c.voters[0].Self.ID})
	c.commit(&fsm.Finalise{Version: fsm.CommandVersion})
}

func TestNoFileChangesAFoundedCluster(t *testing.T) {
	for _, version := range []uint32{fsm.SettingsVersion, fsm.OverridesVersion, fsm.CommandVersion} {
		c := newCluster(t, version, keeping(7*day), keeping(40*day), keeping(day))
		founded, index := c.stored(), c.index
		for _, retention := range []time.Duration{day, 90 * day} {
			edited := keeping(retention)
			edited.Advanced.Lease, edited.Limits.TenantJobs = config.Duration(time.Hour), 5
			c.restart(edited, 0, 1, 2)
			for c.leader = range c.voters {
				c.agree()
				if got := c.voters[c.leader].Applied().Values; !maps.Equal(got, founded) || c.index != index || c.lease == time.Hour {
					t.Errorf("version %d: %v applies, want %v", version, got, founded)
				}
			}
		}
		c.wantRetention("after the edits", 7*day)
	}
}

func TestMigrationStoresTheSafestValuesOnce(t *testing.T) {
	longLease := keeping(day)
	longLease.Advanced.Lease = config.Duration(time.Hour)
	for leader := range 3 {
		c := newCluster(t, fsm.SettingsVersion-1, keeping(7*day), keeping(90*day), longLease)
		c.leader = leader
		c.agree()
		c.wantRetention("before the cluster is finalised", 90*day)
		if c.lease != time.Hour || c.audited == 0 {
			t.Errorf("leader %d: the scheduler has a lease of %v after %d audited changes", leader, c.lease, c.audited)
		}
		c.finalise()
		c.agree()
		if stored := c.stored(); stored[leaseKey] != uint64(time.Hour) || !maps.Equal(stored, c.voters[leader].Applied().Values) {
			t.Errorf("leader %d: the state has %v", leader, stored)
		}
		c.restart(keeping(200*day), 0, 1, 2)
		c.agree()
		c.wantRetention("after the migration", 90*day)
	}
}

func TestMigrationWaitsForEveryVoter(t *testing.T) {
	late := keeping(90 * day)
	late.Store.KeepWitnesses = config.Duration(day)
	c := newCluster(t, fsm.SettingsVersion-1, keeping(7*day), keeping(40*day), late)
	c.finalise()
	c.agree(2)
	c.wantRetention("one voter is silent", 40*day)
	if _, settled := c.stored()[settings.KeepWitnesses]; settled {
		t.Error("the values are stored without the report of a voter")
	}
	c.refusal = errors.New("no quorum")
	c.reports.Put(c.voters[2].Self.ID, reporting.Report{At: c.now, Settings: c.voters[2].Own.Proposal()})
	if err := c.voters[0].Apply(t.Context()); !errors.Is(err, c.refusal) {
		t.Errorf("the migration gives %v", err)
	}
	c.refusal = nil
	c.agree()
	c.wantRetention("all voters have reported", 90*day)
	if got := c.stored()[settings.KeepWitnesses]; got != uint64(day) {
		t.Errorf("witnesses are kept for %v", time.Duration(got))
	}
}

// A log version that cannot store the values leaves them in the voters' memory and in their copies on disk.
func TestVotersRememberWhatTheLogCannotStore(t *testing.T) {
	longLease := keeping(7 * day)
	longLease.Advanced.Lease = config.Duration(time.Hour)
	c := newCluster(t, fsm.SettingsVersion-1, keeping(7*day), longLease)
	c.agree()
	c.restart(keeping(day), 0, 1)
	c.agree()
	c.wantRetention("after a restart with other files", 7*day)
	if c.lease != time.Hour {
		t.Errorf("the lease is %v", c.lease)
	}
}

func TestStatusNamesTheFilesThatAskForAnotherValue(t *testing.T) {
	c := newCluster(t, fsm.SettingsVersion-1, keeping(7*day), keeping(7*day), keeping(day), keeping(7*day))
	c.agree(1)
	c.voters[3].Self.OmittedKeys = []string{settings.KeepProofs}
	c.restart(config.Default(), 3)
	c.agree(1)
	got := c.voters[0].Describe()[0]
	if !slices.Equal(got.Unreported, []string{"b"}) ||
		!maps.Equal(got.Differing, map[string]string{"c": day.String()}) || got.Value != (7*day).String() {
		t.Errorf("the retention is described as %v", got)
	}
}
