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

	"rpp-node/cluster/api"
	"rpp-node/cluster/config"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/node/internal/self"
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

// cluster has voters that share a state machine and a clock. Its first voter leads.
type cluster struct {
	self.Committer
	self.Recorder
	t       *testing.T
	machine *fsm.Machine
	index   uint64
	now     time.Time
	voters  []*Keeper
	reports reporting.Table

	refusal error // of the log
	audited int
	lease   time.Duration // of the scheduler
}

// newCluster founds a cluster that keeps proofs for a week, and lets further voters join.
func newCluster(t *testing.T, version uint32, voters int) *cluster {
	c := &cluster{t: t, now: time.UnixMilli(1000), index: 1}
	c.machine = fsm.NewMachine("cluster", c.check)
	c.machine.SetVoters(1, []fsm.NodeID{{1}})
	c.commit(&fsm.Finalise{Version: version})
	for range voters {
		c.join(keeping(7 * day))
		c.agree()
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

func (c *cluster) RecordAs(_, _, _ string, _ ...string) { c.audited++ }
func (c *cluster) UsedBytes() uint64                    { return 0 }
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
		Name: name, ID: c.addMember(name, fsm.RoleVoter), Disk: memoryDisk{}, Log: slog.New(slog.DiscardHandler),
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
		c.reports.Put(k.Self.ID, reporting.Report{At: c.now, Settings: k.Own.Proposal()})
	}
}

func (c *cluster) remove(id fsm.NodeID) {
	c.now = c.now.Add(time.Second)
	c.commit(&fsm.RemoveMember{NodeID: id})
}

// agree lets the voters report, the leader decide, and the voters learn the result. The silent voters take no part.
func (c *cluster) agree(silent ...int) {
	c.t.Helper()
	var followers []*Keeper
	for i, k := range c.voters {
		if i > 0 && !slices.Contains(silent, i) {
			followers = append(followers, k)
			c.reports.Put(k.Self.ID, reporting.Report{At: c.now, Settings: k.Own.Proposal()})
		}
	}
	c.check(c.voters[0].Agree(c.t.Context()))
	for _, k := range followers {
		k.Own.Learn(c.voters[0].Applied())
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

// The state lists the removed members by their IDs, so each voter in turn is the latest removal.
func TestRemovalsNeverShortenTheRetention(t *testing.T) {
	for _, holder := range []int{2, 3, 4} {
		c := newCluster(t, fsm.CommandVersion, 5)
		for i := 2; i <= 4; i++ {
			if i != holder {
				c.remove(c.voters[i].Self.ID)
			}
		}
		c.restart(keeping(day), 0, 1)
		c.agree()
		c.wantRetention("one voter holds the edit back", 7*day)
		c.remove(c.voters[holder].Self.ID)
		c.agree()
		c.wantRetention("that voter is removed", 7*day)
		c.restart(keeping(day), 0, 1)
		c.agree()
		c.wantRetention("the others restart", 7*day)
		c.restart(keeping(2*day), 0, 1)
		c.agree()
		c.wantRetention("the others are edited again", 2*day)
	}
}

func TestShorterRetentionNeedsEveryVoter(t *testing.T) {
	for _, version := range []uint32{fsm.SettingsVersion - 1, fsm.CommandVersion} {
		c := newCluster(t, version, 3)
		c.restart(keeping(40*day), 2)
		c.agree()
		c.wantRetention("one voter has a longer retention", 40*day)
		c.addMember("worker", fsm.RoleWorker)
		c.restart(keeping(day), 0, 1)
		c.agree()
		c.wantRetention("two voters have a shorter retention", 40*day)
		c.restart(keeping(day), 2)
		c.now = c.now.Add(reporting.MaxAge + time.Millisecond)
		c.agree(2)
		c.wantRetention("the report of the third voter has expired", 40*day)
		c.agree()
		c.wantRetention("all voters have it", day)
	}
}

func TestEditThatHasAppliedCountsNoMore(t *testing.T) {
	c := newCluster(t, fsm.CommandVersion, 2)
	c.restart(keeping(day), 0, 1)
	c.agree()
	c.restart(keeping(day), 0, 1)
	c.commit(settingsCommand(c, 30*day)) // as after the restore of a backup
	c.agree()
	c.wantRetention("after a restore", 30*day)
	if described := c.voters[0].Describe()[0]; described.Proposed != day.String() || len(described.Differing) != 2 {
		t.Errorf("the status shows %v", described)
	}
	_, err := c.voters[0].ApplySettings(t.Context(), api.Caller{}, nil)
	c.check(err)
	c.wantRetention("an operator applies the voters' values", day)
}

func settingsCommand(c *cluster, retention time.Duration) (command fsm.Command) {
	c.machine.View(func(s *fsm.State) { command = settings.Command(s, settings.KeepProofs, uint64(retention)) })
	return command
}

func TestOperatorCannotApplyValuesOnWhichVotersDiffer(t *testing.T) {
	c := newCluster(t, fsm.CommandVersion, 2)
	c.restart(keeping(day), 0)
	_, err := c.voters[0].ApplySettings(t.Context(), api.Caller{}, nil)
	c.check(err)
	c.wantRetention("one of two voters has a shorter retention", 7*day)
	if c.audited != 0 {
		t.Errorf("%d changes were audited", c.audited)
	}
}

func TestOnlyANewClusterTakesTheRetentionOfItsSoleVoter(t *testing.T) {
	founded := newCluster(t, fsm.CommandVersion, 1)
	founded.wantRetention("after the founding", 7*day)
	founded.voters[0].Self.Disk = memoryDisk{}
	founded.restart(keeping(day), 0)
	founded.agree()
	founded.wantRetention("after a recovery", 7*day)

	variant := fsm.VariantID{Family: "pruning", Variant: "v", Profile: "fast", Hash: "keccak"}
	submit := func(c *cluster) {
		c.commit(&fsm.PutKey{VariantID: variant, Build: "build"})
		c.commit(&fsm.SubmitJob{Tenant: "t", IdempotencyKey: "key", Statement: fsm.Statement{Spec: []byte("spec"), VariantID: variant, WitnessDigest: fsm.Digest{1}, WitnessBytes: 1}})
	}
	for name, prepare := range map[string]func(*cluster){
		"an earlier log version": func(*cluster) {},
		"a second voter":         func(c *cluster) { c.join(keeping(day)) },
		"a live job":             submit,
		"a finished job": func(c *cluster) {
			submit(c)
			c.commit(&fsm.CancelJob{Tenant: "t", Job: fsm.JobIDOf([]byte("spec"))})
		},
	} {
		version := uint32(fsm.CommandVersion)
		if name == "an earlier log version" {
			version = fsm.SettingsVersion - 1
		}
		c := newCluster(t, version, 0)
		c.commit(settingsCommand(c, 7*day))
		c.join(keeping(day))
		prepare(c)
		c.agree()
		c.wantRetention(name, 7*day)
	}
}

func TestChangeIsCommittedAuditedAndApplied(t *testing.T) {
	for _, version := range []uint32{fsm.SettingsVersion - 1, fsm.CommandVersion} {
		c := newCluster(t, version, 2)
		leader, before := c.voters[0], c.audited
		edited := keeping(7 * day)
		edited.Advanced.Lease = config.Duration(time.Hour)
		c.restart(edited, 1)
		if got := leader.Config().Advanced.Lease; got != edited.Advanced.Lease {
			t.Errorf("version %d: the leader anticipates a lease of %v", version, got)
		}
		c.agree()
		c.restart(keeping(7*day), 0)
		c.agree()
		if c.lease != time.Hour || leader.Applied().Values[leaseKey] != uint64(time.Hour) || c.audited == before {
			t.Errorf("version %d: the scheduler has a lease of %v after %d audited changes", version, c.lease, c.audited-before)
		}
		var stored settings.Values
		c.machine.View(func(s *fsm.State) { stored = settings.Stored(s) })
		if version >= fsm.SettingsVersion && !maps.Equal(stored, leader.Applied().Values) {
			t.Errorf("the state has %v, but %v applies", stored, leader.Applied().Values)
		}
	}
}

func TestEditSurvivesAFailedCommit(t *testing.T) {
	c := newCluster(t, fsm.CommandVersion, 1)
	c.restart(keeping(day), 0)
	c.refusal = errors.New("no quorum")
	if err := c.voters[0].Agree(t.Context()); !errors.Is(err, c.refusal) {
		t.Errorf("the decision gives %v", err)
	}
	if _, err := c.voters[0].ApplySettings(t.Context(), api.Caller{}, nil); !errors.Is(err, c.refusal) {
		t.Errorf("the operator's call gives %v", err)
	}
	c.refusal = nil
	c.agree()
	c.wantRetention("the next decision", day)
}

// A voter that joins has no earlier configuration, so each value that is not the default counts as edited.
func TestFirstStartEditsEverythingButTheRetention(t *testing.T) {
	c := newCluster(t, fsm.CommandVersion, 1)
	configured := keeping(day)
	configured.Limits.TenantJobs = 5
	configured.Cluster.ChainID = 98
	c.voters[0].Self.Disk = memoryDisk{}
	c.restart(configured, 0)
	c.agree()
	c.wantRetention("after the first start", 7*day)
	if got := c.voters[0].Config(); got.Limits.TenantJobs != 5 || got.Cluster.ChainID != 0 {
		t.Errorf("the cluster has %d jobs for each tenant, and the chain %d", got.Limits.TenantJobs, got.Cluster.ChainID)
	}
}

func TestFounderSetsARetentionBelowTheInitialValue(t *testing.T) {
	c := newCluster(t, fsm.CommandVersion, 0)
	c.join(keeping(time.Hour))
	c.agree()
	c.wantRetention("after the founding", time.Hour)
	index := c.index
	c.agree()
	if c.audited > 0 || c.index != index {
		t.Errorf("%d changes were audited, and a second decision has committed %d commands", c.audited, c.index-index)
	}
	c.restart(keeping(2*time.Hour), 0)
	c.agree()
	if c.audited != 1 {
		t.Errorf("%d changes were audited after one edit", c.audited)
	}
}

// The voter that held the edit back cannot have been removed before the edit.
func TestRemovalBeforeAnEditDoesNotDelayIt(t *testing.T) {
	c := newCluster(t, fsm.CommandVersion, 2)
	c.remove(c.voters[1].Self.ID)
	c.now = c.now.Add(-time.Second) // The restart is in the same millisecond.
	c.restart(keeping(day), 0)
	c.agree()
	c.wantRetention("after the edit", day)
}

// An edit that changes nothing must not wait for a time at which it would.
func TestEditToThePresentValueIsSettled(t *testing.T) {
	c := newCluster(t, fsm.CommandVersion, 1)
	c.commit(settingsCommand(c, 9*day))
	c.restart(keeping(9*day), 0)
	c.agree()
	c.commit(settingsCommand(c, 30*day))
	c.agree()
	c.wantRetention("after a restore", 30*day)
}

func TestVoterRemembersWhatTheLogCannotStore(t *testing.T) {
	c := newCluster(t, fsm.SettingsVersion-1, 2)
	leader, edited := c.voters[0], keeping(7*day)
	edited.Advanced.Lease = config.Duration(time.Hour)
	c.restart(edited, 1)
	_, err := leader.ApplySettings(t.Context(), api.Caller{}, nil)
	c.check(err)
	c.agree()
	leader.Own.Learn(settings.Applied{}) // from a leader of an older release
	if got := leader.Applied().Values[leaseKey]; got != uint64(time.Hour) {
		t.Errorf("the lease is %v", time.Duration(got))
	}
	edited.Advanced.Lease = config.Duration(time.Minute)
	c.restart(edited, 0, 1)
	leader.Own.Learn(settings.Applied{Values: settings.Values{leaseKey: uint64(time.Hour)}})
	_, err = leader.ApplySettings(t.Context(), api.Caller{}, nil)
	c.check(err)
	if got := leader.Applied().Values[leaseKey]; got != uint64(time.Minute) {
		t.Errorf("after the operator's call, the lease is %v", time.Duration(got))
	}
}

func TestStatusNamesTheVotersThatHoldAChangeBack(t *testing.T) {
	c := newCluster(t, fsm.SettingsVersion-1, 4)
	c.commit(&fsm.AnnounceVersion{NodeID: c.voters[1].Self.ID, CommandVersion: fsm.SettingsVersion - 1})
	c.commit(&fsm.AnnounceVersion{NodeID: c.voters[2].Self.ID, CommandVersion: fsm.SettingsVersion})
	if got := c.voters[0].Describe()[0]; got.Proposed != "" || len(got.Differing) > 0 {
		t.Errorf("voters that agree are described as %v", got)
	}
	c.restart(keeping(day), 2)
	c.now = c.now.Add(reporting.MaxAge + time.Millisecond)
	c.agree(1)
	got := c.voters[0].Describe()[0]
	if !slices.Equal(got.Older, []string{"b"}) || !slices.Equal(got.Unreported, []string{"b"}) ||
		!maps.Equal(got.Differing, map[string]string{"c": day.String()}) || got.Proposed != "" {
		t.Errorf("the retention is described as %v", got)
	}
	if got := votersWith(c.voters[0].proposals(), settings.KeepProofs, uint64(7*day)); got != "a d" {
		t.Errorf("the audit record would name the voters %q", got)
	}
}
