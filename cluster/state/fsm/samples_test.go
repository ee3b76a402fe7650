package fsm

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/prover/platform/testenv"
)

var update = flag.Bool("update", false, "write the golden files again")

// samples has one command of each kind of version 1, in an order in which all are accepted.
func samples() []Command {
	return []Command{
		member(0), member(1), member(2), member(3),
		&Configure{Configuration: Configuration{500, 5000, 9000, 3_600_000}},
		&Keyring{GossipKeyring: GossipKeyring{1, KeyRemoved, []Digest{d(200)}}},
		&AnnounceVersion{NodeID: n(0), CommandVersion: 1},
		&AuditAnchor{NodeID: n(0), Sequence: 17, Head: d(201)},
		&Drain{NodeID: n(1), Draining: true},
		token(),
		&SpendToken{ID: "tk1", SecretHash: d(7), Node: n(3)},
		&CreateToken{ID: "tk2", SecretHash: d(8), Role: RoleValidator, Tenant: "acme", ExpiresMS: 1_700_000},
		&RevokeToken{ID: "tk2"},
		&CreateToken{ID: "tk3", SecretHash: d(9), Role: RoleAuditor, ExpiresMS: 1_800_000},
		putKey(1),
		submit(0, "acme", "block-1"), submit(1, "acme", "block-2"), submit(2, "acme", "block-3"), submit(3, "acme", "block-4"), submit(4, "zeta", "größe"),
		release(0, d(50), 0, 1),
		fail(1),
		submit(1, "zeta", "z"),
		&CancelJob{Tenant: "acme", IdempotencyKey: "block-3"},
		&QuarantineSpec{Tenant: "acme", Spec: Digest(job(3)), Reason: "crashed three devices"},
		&QuarantineDevice{Device: "node-3/0", Node: n(3), Reason: "another digest"},
		&QuarantineNode{Node: n(3), Reason: "two devices"},
		&CloseIntake{Tenant: "acme", UntilMS: 1_600_000, Reason: "three specs"},
		&LiftQuarantine{Kind: QuarantinedNode, Subject: n(3).String()},
		&RotateKeys{Family: "pruning", Epoch: 2, GraceUntilMS: 2_000_000},
		putKey(7),
		&FreezeFamily{Family: "uptime", Reason: "forged proof"},
		&FreezeFamily{Family: "state"},
		&UnfreezeFamily{Family: "state"},
		&RegisterValidator{ID: ValidatorID{1}, PublicKey: []byte("public key"), VRFRoot: d(30), Epoch: 5},
		&RegisterValidator{ID: ValidatorID{1}, PublicKey: []byte("public key"), VRFRoot: d(31), Epoch: 6},
		&RevokeVRFRoot{ID: ValidatorID{1}, VRFRoot: d(30), Reason: "leaked"},
		&RemoveMember{NodeID: n(3)},
		&Expire{},
	}
}

// laterSamples has one command of each kind of version 2, to follow samples.
func laterSamples() []Command {
	return []Command{
		&AnnounceVersion{NodeID: n(0), CommandVersion: 2}, &AnnounceVersion{NodeID: n(1), CommandVersion: 2}, &AnnounceVersion{NodeID: n(2), CommandVersion: 2},
		&Finalise{Version: 2},
		&Contain{ID: "forged", Family: "uptime", SinceMS: 900_000, Reason: "a forged proof"},
		&RecordCheck{ID: "forged", RecheckResult: RecheckResult{Proofs: 3, Unchecked: 1, Suspects: []JobID{job(0)}}},
		&Contain{ID: "drill", Family: "state", SinceMS: 900_000},
		&LiftIncident{ID: "drill"},
		&QuarantineWitness{Witness: d(60), Reason: "forged ballots"},
		&QuarantineWitness{Witness: d(61)},
		&QuarantineWitness{Witness: d(61), Lift: true},
		&RegisterValidator{ID: ValidatorID{1}, PublicKey: []byte("public key 2"), VRFRoot: d(32), Epoch: 7},
		&SpendLeaf{ID: ValidatorID{1}, PublicKey: []byte("public key 2"), Leaf: 17},
	}
}

// controlSamples has one command of each kind of version 3, to follow laterSamples.
func controlSamples() []Command {
	list := append(announce(3, 0, 1, 2), &Finalise{Version: 3}, person(ann, RoleOperator), person(bob, RoleAuditor), approvers(ann, bob))
	id := uint64(2 + len(samples()) + len(laterSamples()) + len(list))
	return append(list,
		askApprovalBy(ann), &AskApproval{By: n(ann), Action: "restore"},
		&Approve{ID: id, By: n(bob)}, &Approve{ID: id, By: n(ann), Root: true}, &CloseRequest{ID: id + 1, By: n(bob)},
	)
}

// fleetSamples has one command of each kind of version 4, to follow controlSamples.
func fleetSamples() []Command {
	return append(announce(4, 0, 1, 2), &Finalise{Version: 4},
		&SetMinVersion{Version: 2},
		&RecordRoots{Roots: []RootKey{d(70)}}, &RevokeStranger{NodeID: NodeID{71}},
		poolToken(2), joinPool(0), joinPool(1), &RetireWorkers{Workers: []NodeID{spot(0)}},
		&Rewind{}, moveSpot(1),
	)
}

// circuitSamples has one command of each kind of version 5 that is about circuits, to follow fleetSamples.
func circuitSamples() []Command {
	return append(announce(5, 0, 1, 2), &Finalise{Version: 5},
		&SetCircuitPolicy{CircuitPolicy: CircuitPolicy{Enabled: true, ConjecturedBits: 90, ProvenBits: 50}},
		putCircuit("zeta", 1), putCircuit("zeta", 2), putCircuit("omega", 1),
		&PutCircuit{Tenant: "zeta", Name: "größe", CircuitBlobs: CircuitBlobs{Fingerprint: d(3), BodyBytes: 300}},
		submitCircuit(20, "zeta", 1), submitAttached(21, "zeta", 1),
		&NoteFetched{Jobs: []JobID{JobIDOf(submitCircuit(20, "zeta", 1).Spec)}},
		&DropCircuit{Tenant: "zeta", Fingerprint: circuitID(2)},
	)
}

// aggregateSamples is circuitSamples, followed by the other kinds of version 5.
func aggregateSamples() []Command {
	imported := importOf("zeta")
	start := AggregationLayout{Tenant: "zeta", Set: d(9), History: "größe", Inputs: []Input{{Job: job(30)}}, Root: job(30), Leaves: 7}
	other := start
	other.History = "removed"
	leaf := submit(31, "zeta", "leaf")
	leaf.Family = "state"
	live, failed, cancelled := planFor("zeta", start.History, job(30), 31), plan("zeta", 31), plan("zeta", 31, 31)
	cancelled.Seal, cancelled.Inputs[1].Loose = "keccak", true
	list := append(circuitSamples(),
		&LiftIncident{ID: "forged"}, &UnfreezeFamily{Family: "uptime"}, imported, releaseOf(job(30)), leaf, releaseOf(job(31)),
		&SubmitAggregation{AggregationLayout: start}, &SubmitAggregation{AggregationLayout: other}, &RemoveHistory{Tenant: "zeta", Name: other.History},
	)
	index := uint64(2 + len(samples()) + len(laterSamples()) + len(controlSamples()) + len(fleetSamples()) + len(list))
	return append(list,
		live.submit(), failed.submit(), cancelled.submit(), live.node(index, 0), cancelled.cancel(),
		&FailAggregation{ID: failed.ID(), AcceptIndex: index + 1, Code: fault.CodeAggregateSet, Reason: "another set"},
	)
}

// tenantSamples has one command of each kind of version 6, to follow aggregateSamples.
func tenantSamples() []Command {
	urgent, bounded := submit(40, "zeta", "urgent"), submitCircuit(41, "zeta", 1)
	urgent.Family, urgent.Urgency, bounded.ProofBytesMax = "state", Urgency{DeadlineMS: 9_000_000, Priority: -3, WorkersMax: 4}, 75_000
	urgent.SplitProfile = StoredSplitProfile{Blocks: 4, BaseBytes: 300 << 20, BlockBytes: 200 << 20, ThreadBytes: 16 << 20, Repeated: 110_000, Extension: 250_000, WireBytes: 12 << 20}
	late, first, second := submit(42, "omega", "late"), submit(43, "omega", "first"), submit(44, "omega", "second")
	late.Family, first.Family, second.Family, late.DeadlineMS = "state", "state", "state", 1
	start := AggregationLayout{Tenant: "zeta", Set: d(9), History: "chain", Inputs: []Input{{Job: job(30)}}, Root: job(30), Leaves: 7}
	next := planFor("zeta", start.History, job(30), 31)
	list := append(announce(6, 0, 1, 2), &Finalise{Version: 6},
		&SetTenant{Name: DefaultTenant, TenantLimits: TenantLimits{Devices: 8}},
		&SetTenant{Name: "zeta", TenantLimits: TenantLimits{Weight: 3, Jobs: 50, StoredBytes: 1 << 40}},
		&SuspendTenant{Name: "acme", Reason: "unpaid"},
		urgent, bounded, late, &Expire{}, first, second, &CancelTenantJobs{Tenant: "omega"}, &DeleteJobs{Tenant: "omega", Jobs: []JobID{job(43)}},
		submitCircuit(45, "zeta", 1), &FailInvalid{FailJob{Job: JobIDOf(submitCircuit(45, "zeta", 1).Spec), Code: fault.CodeInvalidWitness}, Violation{Table: "a\nb", Row: 7, Constraint: 2}},
		&RecordUsage{Batch: 7, Times: []DeviceTime{{"zeta", 1500}}},
		&RenameCircuit{Tenant: "zeta", Name: "fibonacci", Fingerprint: circuitID(1)},
		&SubmitAggregation{AggregationLayout: start}, &RewindHistory{Tenant: "zeta", Name: start.History, To: job(30)},
	)
	index := uint64(2 + len(samples()) + len(laterSamples()) + len(controlSamples()) + len(fleetSamples()) + len(aggregateSamples()) + len(list))
	list = append(list, next.submit())
	for node := range next.Nodes {
		c := next.node(index, node)
		list = append(list, c, releaseOf(JobIDOf(c.Spec)))
	}
	return list
}

// largeCircuitSamples puts version 7 in force, which has no commands of its own.
func largeCircuitSamples() []Command { return append(announce(7, 0, 1, 2), &Finalise{Version: 7}) }

// callSamples has one command of each kind of version 8.
func callSamples() []Command {
	return append(announce(8, 0, 1, 2), &Finalise{Version: 8},
		&SetIssuer{Issuer: Issuer{Chain: [][]byte{[]byte("issuer")}, Roots: [][]byte{[]byte("new"), []byte("old")}, SignedMS: 900_000}},
		putPieces("omega", 4, PieceBytes+1),
		&SetOperator{Voter: n(0), Operator: NodeID{7}},
		&RemoveVoter{Voter: n(3), Operator: NodeID{8}, KeepPoolTokens: true},
		&Call{ID: d(60), Leader: n(0), Term: 3},
		&Call{
			ID: d(61), Leader: n(0), Term: 3, Note: NewAuditNote("node.drain", "node-2", "undo", "false"),
			Final: true, Answer: Answer{Known: true, Message: []byte("answer")}, Command: &Drain{NodeID: n(2), Draining: true},
		},
	)
}

// settingSamples has one command of each kind of version 9.
func settingSamples() []Command {
	return append(announce(9, 0, 1, 2), &Finalise{Version: 9},
		&PutSettings{Settings: []Setting{{"limits.split_max", 4}, {"advanced.lease", 20e9}}},
		&PutSettings{Settings: []Setting{{"limits.split_max", 8}}},
	)
}

// overrideSamples has one command of each kind of version 10.
func overrideSamples() []Command {
	return append(announce(10, 0, 1, 2), &Finalise{Version: 10},
		&OverrideSetting{Setting: Setting{"limits.split_max", 2}},
		&OverrideSetting{Setting: Setting{RetentionKey, 7200e9}},
		&OverrideSetting{Setting: Setting{"advanced.lease", 10e9}, Reset: true},
		&SuspectWorkers{Job: JobIDOf(submitCircuit(20, "zeta", 1).Spec), Suspects: Suspects{Revision: 1, Workers: []string{"a", "b"}}},
	)
}

// downloadSamples has one command of each kind of version 11.
func downloadSamples() []Command {
	return append(announce(11, 0, 1, 2), &Finalise{Version: 11}, &NoteDownloads{Downloads: []Download{{job(0), "acme"}}})
}

// samplesOf has the samples of each version.
var samplesOf = [CommandVersion]func() []Command{samples, laterSamples, controlSamples, fleetSamples, aggregateSamples, tenantSamples, largeCircuitSamples, callSamples, settingSamples, overrideSamples, downloadSamples}

// sampleLab has applied the samples of version 1, laterLab those of all.
func sampleLab(t testing.TB) *lab { return sampled(t, 1) }
func laterLab(t testing.TB) *lab  { return sampled(t, CommandVersion) }

func sampled(t testing.TB, version int) *lab {
	l := &lab{s: New("cluster-1"), index: 1, nowMS: 1_000_000}
	SetVoters(l.s, 1, []NodeID{n(0), n(1), n(2)})
	for _, list := range samplesOf[:version] {
		for i, c := range list() {
			l.nowMS++
			if r := l.do(c); r.Err != nil {
				t.Fatalf("sample %d, %T: %v", i, c, r.Err)
			}
		}
	}
	if err := CheckInvariants(l.s); err != nil {
		t.Fatal(err)
	}
	return l
}

func TestGoldenCommands(t *testing.T) {
	kinds := map[kind]bool{}
	log := laterLab(t).log
	for v, list := range samplesOf {
		var text strings.Builder
		for _, c := range list() {
			kinds[c.kind()] = true
			fmt.Fprintf(&text, "%s %x\n", reflect.TypeOf(c).Elem().Name(), log[0])
			log = log[1:]
		}
		testenv.Golden(t, fmt.Sprintf("testdata/commands.v%d.txt", v+1), []byte(text.String()), *update)
	}
	if len(kinds) != len(commandConstructors) {
		t.Errorf("samples of %d kinds of %d", len(kinds), len(commandConstructors))
	}
}

// The stored snapshot of each version goes on, through Finalise, to the state of the newest.
func TestSnapshotsMigrate(t *testing.T) {
	want := laterLab(t)
	for v := 1; v < CommandVersion; v++ {
		b, err := os.ReadFile(fmt.Sprintf("testdata/state.v%d.snapshot", v))
		if err != nil {
			t.Fatal(err)
		}
		s, err := ReadSnapshot(bytes.NewReader(b))
		if err != nil {
			t.Fatal(err)
		}
		for _, entry := range want.log[s.applied-1:] {
			c, err := Decode(entry)
			if err != nil {
				t.Fatal(err)
			}
			Apply(s, s.applied+1, c)
		}
		if s.Digest() != want.s.Digest() {
			t.Errorf("the snapshot of version %d leads to another state", v)
		}
	}
}

// A snapshot is of the version that is in force: a release that knows only the first goes
// on reading what it may have to apply.
func TestGoldenSnapshot(t *testing.T) {
	for v := 1; v <= CommandVersion; v++ {
		name, l := fmt.Sprintf("state.v%d.snapshot", v), sampled(t, v)
		b := snapshotOf(t, l.s)
		testenv.Golden(t, "testdata/"+name, b, *update)
		s, err := ReadSnapshot(bytes.NewReader(b))
		if err != nil {
			t.Fatal(err)
		}
		if s.Digest() != l.s.Digest() || s.LogVersion() != l.s.LogVersion() {
			t.Errorf("%s: the state that is read is another", name)
		}
	}
}

func TestKindsAreTheirCommands(t *testing.T) {
	for k, empty := range commandConstructors {
		if got := empty().kind(); got != k {
			t.Errorf("%T has kind %d, decoded from %d", empty(), got, k)
		}
	}
}
