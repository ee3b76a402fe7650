package local

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/reflect/protoreflect"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/worker"
	"rpp-node/cluster/worker/device"
	"rpp-node/prover/aggregate"
)

// The steps share one cluster, and the later steps use the aggregate of the first step.
func TestAggregates(t *testing.T) {
	t.Parallel()
	ctx, a := startAggregateWorld(t)
	for _, step := range []struct {
		name string
		run  func(context.Context, *testing.T)
	}{
		{"a join starts while a leaf is unfinished", a.joinsStartEarly},
		{"the same bytes as without a cluster", a.sameBytes},
		{"a node verifies the aggregate only with its items", a.needsItems},
		{"nodes are jobs", a.nodesAreJobs},
		{"refusals name the input", a.refusals},
		{"the verifiers disagree", a.verifiersDisagree},
		{"cancellation", a.cancellation},
		{"an import starts a history", a.importStartsHistory},
		{"a second tenant", a.secondTenant},
		{"an incident", a.incident},
		{"the history survives retention and a restore", a.historySurvives},
	} {
		if !t.Run(step.name, func(t *testing.T) { step.run(ctx, t) }) {
			return
		}
	}
}

func (a *aggregateWorld) joinsStartEarly(ctx context.Context, t *testing.T) {
	last, letGo := a.hold(ctx, t, a.witnesses[2])
	for _, witness := range a.witnesses[:2] {
		a.leaves = append(a.leaves, must(submit(ctx, a.acme, witness, ""))(t).Job.Id)
	}
	a.leaves = append(a.leaves, last)
	resp := must(submitAggregation(ctx, a.acme, aggregationOf(a.leaves...)))(t)
	if m := resp.Aggregation; resp.Existing || m.Inputs != 3 || m.Nodes != 5 || m.Leaves != 3 || m.Tenant != "acme" {
		t.Fatalf("the new aggregation: %v", resp)
	}

	var got *rppv1.GetAggregationResponse
	poll.Until(ctx, t, "two lifts and their join", waitLimit, func() error {
		if got = a.get(ctx, t, resp.Aggregation.Id); got.Aggregation.NodesReleased < 3 && got.Aggregation.Code == "" {
			return fmt.Errorf("the aggregation: %v", got.Aggregation)
		}
		return nil
	})
	var shape []string
	for _, e := range got.Tree {
		shape = append(shape, fmt.Sprintf("%s%v %t", e.Kind, e.Children, e.State == rppv1.JobState_JOB_STATE_RELEASED))
	}
	want := []string{"input[] true", "input[] true", "input[] false", "lift[0] true", "lift[1] true", "join[3 4] true", "lift[2] false", "join[5 6] false"}
	if !slices.Equal(shape, want) || got.Aggregation.InputsReleased != 2 {
		t.Fatalf("the tree is %q, want %q: %v", shape, want, got.Aggregation)
	}
	if in := got.Tree[2]; fsm.JobIDOf(in.Spec) != fsm.JobID(last) || in.Family != "pruning" || in.Variant != "block-16" {
		t.Errorf("the unfinished input: %v", in)
	}

	letGo()
	a.first = a.await(ctx, t, resp.Aggregation.Id, rppv1.JobState_JOB_STATE_RELEASED)
	a.file = a.fetch(ctx, t, a.first.Root)
	if !bytes.Equal(a.first.Root, resp.Aggregation.Root) || a.first.NodesReleased != 5 {
		t.Errorf("the released aggregation: %v", a.first)
	}
}

func (a *aggregateWorld) sameBytes(ctx context.Context, t *testing.T) {
	var files [][]byte
	for _, id := range a.leaves {
		files = append(files, a.fetch(ctx, t, id))
	}
	if !bytes.Equal(a.file, aloneAggregate(t, files)) {
		t.Error("the cluster's aggregate differs from the aggregate that one process makes")
	}
	if again := must(submitAggregation(ctx, a.acme, aggregationOf(a.leaves...)))(t); !again.Existing || !bytes.Equal(again.Aggregation.Id, a.first.Id) {
		t.Errorf("the same request again: %v", again)
	}
}

func (a *aggregateWorld) needsItems(ctx context.Context, t *testing.T) {
	inputs := must(a.acme.SubmitAggregation(ctx, aggregationOf(a.leaves...)))(t).Inputs
	req := &rppv1.VerifyRequest{ProofFile: a.file}
	if r := must(a.acme.Jobs.Verify(ctx, req))(t); r.Accepted || r.Code != string(aggregate.CodeLeaves) {
		t.Errorf("without items: %v", r)
	}
	req.Items = [][]byte{must(aggregate.EncodeJobItems(inputs))(t)}
	if r := must(a.acme.Jobs.Verify(ctx, req))(t); !r.Accepted {
		t.Errorf("with its items: %v", r)
	}
}

func (a *aggregateWorld) nodesAreJobs(ctx context.Context, t *testing.T) {
	tree := a.get(ctx, t, a.first.Id).Tree
	root := must(watch(ctx, a.acme, a.first.Root))(t)
	if s := root.Spec; s.Family != "aggregate" || s.Variant != "join" || !slices.EqualFunc(s.Children, [][]byte{tree[5].Job, tree[6].Job}, bytes.Equal) ||
		len(s.Statement) == 0 || root.ProvenBits < 100 || len(root.Receipts) < 2 || root.Device != tree[7].Device {
		t.Errorf("the root's job: %v", root)
	}
	poll.Until(ctx, t, "the root's timeline", waitLimit, func() error {
		if len(spansOf(ctx, t, a.acme, root.Id, "lease")) == 0 {
			return errors.New("it has no lease")
		}
		return nil
	})
	if nodes := must(a.acme.Jobs.List(ctx, &rppv1.ListRequest{Family: "aggregate"}))(t).Jobs; len(nodes) != 5 {
		t.Errorf("%d jobs of the family aggregate, want 5", len(nodes))
	}
	for job, want := range map[string]uint32{string(tree[0].Job): 1, string(tree[5].Job): 1, string(root.ProofDigest): 0} {
		if list := must(a.acme.Aggregates.List(ctx, &rppv1.ListAggregationsRequest{Job: []byte(job)}))(t); list.Total != want {
			t.Errorf("the aggregations with job %x: %v", job, list)
		}
	}
	wantCode(t, "a bundle", errorOf(a.acme.Jobs.GetBundle(ctx, &rppv1.GetBundleRequest{Ids: [][]byte{root.Id}})), fault.CodeField)
	wantCode(t, "a node as a submission", errorOf(a.acme.Jobs.Submit(ctx, &rppv1.SubmitRequest{Family: "aggregate", Witness: a.file})), fault.CodeFamily)
}

func (a *aggregateWorld) refusals(ctx context.Context, t *testing.T) {
	job := func(req *rppv1.SubmitRequest) []byte {
		return must(a.acme.Jobs.Submit(ctx, req))(t).Job.Id
	}
	a.configureCircuits(ctx, t, &rppv1.CircuitSettings{Enabled: true})
	for _, c := range []struct {
		says  string
		input []byte
		code  fault.Code
	}{
		{"begins with root or fold", a.leaves[2], fault.CodeLink},
		{`the hash "keccak"`, job(&rppv1.SubmitRequest{Family: "pruning", Witness: a.witnesses[1], Hash: "keccak"}), fault.CodeAggregateInput},
		{"development profile", job(&rppv1.SubmitRequest{Family: "pruning", Witness: a.witnesses[1], Profile: "fast"}), fault.CodeAggregateInput},
		{"registered circuit", must(a.acme.SubmitCircuit(ctx, goldens(t)[0].CircuitRequest))(t).Job.Id, fault.CodeAggregateInput},
	} {
		_, err := submitAggregation(ctx, a.acme, aggregationOf(a.leaves[0], c.input))
		if !fault.Is(err, c.code) || !strings.HasPrefix(fault.Of(err).Message, fmt.Sprintf("input 2 (job %x): ", c.input)) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%v, want %s for input 2 with the words %q", err, c.code, c.says)
		}
		must(watch(ctx, a.acme, c.input))(t) // a later step needs all jobs to have ended
	}
	if list := must(a.acme.Aggregates.List(ctx, &rppv1.ListAggregationsRequest{}))(t); list.Total != 1 {
		t.Errorf("a refused aggregation is listed: %v", list)
	}
}

// verifiersDisagree has every device refuse the child of a seal.
func (a *aggregateWorld) verifiersDisagree(ctx context.Context, t *testing.T) {
	a.intercept(t, func(_ context.Context, task *worker.Task) error {
		if !task.Spec.IsAggregate() {
			return nil
		}
		return &device.Error{Outcome: device.InvalidWitness, Code: fault.CodeInvalidWitness, Reason: "a test refuses the child"}
	})
	req := aggregationOf(a.first.Root)
	req.Seal = "keccak"
	failed := a.await(ctx, t, must(submitAggregation(ctx, a.acme, req))(t).Aggregation.Id, rppv1.JobState_JOB_STATE_FAILED)
	if failed.Code != string(fault.CodeVerifiersDisagree) || !bytes.Equal(failed.FailedJob, failed.Root) || failed.Remedy == "" {
		t.Errorf("the failed aggregation: %v", failed)
	}
	poll.Until(ctx, t, "the metric of the alert", waitLimit, func() error {
		for _, name := range a.names[:3] {
			if strings.Contains(get(t, "http://"+a.Node(name).HTTPAddress()+"/metrics"), "\nrpp_cluster_verifier_disagreements_total 1\n") {
				return nil
			}
		}
		return errors.New("no voter has counted one disagreement")
	})
	if blamed := must(a.op.Cluster.ListQuarantine(ctx, &rppv1.ListQuarantineRequest{}))(t).Entries; len(blamed) > 0 {
		t.Errorf("quarantined: %v", blamed)
	}

	a.before.Store(nil)
	_, file := a.result(ctx, t, req)
	if sealed := must(aggregate.SetOf(0).Verify(file))(t); sealed.Program != "seal/keccak" || sealed.Count != 3 {
		t.Errorf("the repeated aggregation has made %s of %d leaves", sealed.Program, sealed.Count)
	}
	wantCode(t, "a seal as an input", errorOf(submitAggregation(ctx, a.acme, aggregationOf(failed.Root))), fault.CodeAggregateInput)
	wantCode(t, "the import of a seal", errorOf(a.acme.Aggregates.Import(ctx, &rppv1.ImportAggregateRequest{AggregateFile: file})), fault.CodeAggregateInput)
}

func (a *aggregateWorld) cancellation(ctx context.Context, t *testing.T) {
	leaf, _ := a.hold(ctx, t, a.witnesses[3])
	id := must(submitAggregation(ctx, a.acme, appendTo("brief", leaf)))(t).Aggregation.Id
	wantCode(t, "a second append", errorOf(submitAggregation(ctx, a.acme, appendTo("brief", a.first.Root))), fault.CodeHistoryBusy)
	for range 2 {
		cancelled := must(a.acme.Aggregates.Cancel(ctx, &rppv1.CancelAggregationRequest{Id: id}))(t).Aggregation
		if input := a.get(ctx, t, id).Tree[0]; cancelled.State != rppv1.JobState_JOB_STATE_CANCELLED || input.FinishedMs != 0 {
			t.Errorf("the cancelled aggregation: %v; its input: %v", cancelled, input)
		}
	}

	id = must(submitAggregation(ctx, a.acme, aggregationOf(a.first.Root, leaf)))(t).Aggregation.Id
	must(a.acme.Jobs.Cancel(ctx, &rppv1.CancelRequest{Id: leaf}))(t)
	if failed := a.await(ctx, t, id, rppv1.JobState_JOB_STATE_FAILED); failed.Code != string(fault.CodeChildFailed) || !bytes.Equal(failed.FailedJob, leaf) {
		t.Errorf("the aggregation of a cancelled job: %v", failed)
	}
}

func (a *aggregateWorld) importStartsHistory(ctx context.Context, t *testing.T) {
	forged := must(aggregate.Decode(bytes.Clone(a.file)))(t)
	forged.Count++
	wantCode(t, "a false record", errorOf(a.acme.Aggregates.Import(ctx, &rppv1.ImportAggregateRequest{AggregateFile: forged.Encode()})), fault.CodeProofRejected)

	imported := must(a.acme.Aggregates.Import(ctx, &rppv1.ImportAggregateRequest{AggregateFile: a.file}))(t).Job
	if _, file := a.result(ctx, t, appendTo("chain", imported.Id)); !bytes.Equal(file, a.file) {
		t.Error("the cluster has changed the imported file")
	}
	if h := a.history(ctx, t, "chain"); !bytes.Equal(h.Head.GetId(), imported.Id) || h.Leaves != 3 || len(h.Appending) != 0 {
		t.Errorf("the history: %v", h)
	}
}

// secondTenant compares the answers to another tenant for acme's IDs with the answers for an ID that nobody has.
func (a *aggregateWorld) secondTenant(ctx context.Context, t *testing.T) {
	spy, unknown := a.validator(ctx, t, "spy"), bytes.Repeat([]byte{7}, 32)
	ids := [][]byte{a.first.Id, a.first.Root, a.leaves[0], a.history(ctx, t, "chain").Head.Id}
	asInput := func(id []byte) string {
		return strings.ReplaceAll(errorText(errorOf(submitAggregation(ctx, spy, aggregationOf(id)))), hex.EncodeToString(id), "")
	}
	for _, id := range ids {
		if got, want := asInput(id), asInput(unknown); got != want || !strings.HasPrefix(got, string(fault.CodeNoJob)) {
			t.Errorf("acme's ID as an input: %s, but an unknown ID: %s", got, want)
		}
	}
	for _, call := range apiCalls(spy.Client) {
		if !strings.HasPrefix(call.name, "Aggregates.") && !strings.HasPrefix(call.name, "Jobs.") {
			continue
		}
		if answer := call.answer(ctx, func(protoreflect.Message) {}); strings.Contains(call.name, "List") && strings.Trim(answer, "{ }") != "" {
			t.Errorf("%s: %s", call.name, answer)
		}
		empty := call.request().ProtoReflect()
		for _, name := range []protoreflect.Name{"id", "ids", "job"} {
			field := empty.Descriptor().Fields().ByName(name)
			if field == nil {
				continue
			}
			for _, id := range ids {
				if got, want := call.probe(ctx, field, "", id), call.probe(ctx, field, "", unknown); got != want {
					t.Errorf("%s with acme's ID: %s, but with an unknown ID: %s", call.name, got, want)
				}
			}
		}
	}
	wantCode(t, "acme's history", errorOf(spy.Aggregates.GetHistory(ctx, &rppv1.GetHistoryRequest{Name: "chain"})), fault.CodeNoHistory)
	wantCode(t, "its removal", errorOf(spy.Aggregates.RemoveHistory(ctx, &rppv1.RemoveHistoryRequest{Name: "chain"})), fault.CodeNoHistory)
	if seen := must(a.op.Aggregates.Get(ctx, &rppv1.GetAggregationRequest{Id: a.first.Id}))(t).Aggregation; seen.Tenant != "acme" {
		t.Errorf("an operator sees %v", seen)
	}
}

func (a *aggregateWorld) incident(ctx context.Context, t *testing.T) {
	head := a.history(ctx, t, "chain").Head.Id
	for _, c := range []struct {
		family string
		root   bool // the incident covers the first aggregation; an import may hide leaves of any family
	}{{"pruning", true}, {"aggregate", true}, {"uptime", false}} {
		incident := must(a.op.Incidents.Contain(ctx, &rppv1.ContainRequest{Family: c.family, SinceMs: 1}))(t).Incident
		lists := func(id []byte) bool {
			return slices.ContainsFunc(incident.Aggregates, func(listed []byte) bool { return bytes.Equal(listed, id) })
		}
		if lists(a.first.Root) != c.root || !lists(head) {
			t.Errorf("the incident of %s lists the aggregates %x", c.family, incident.Aggregates)
		}
		if c.root {
			wantCode(t, "an aggregation during the incident of "+c.family, errorOf(submitAggregation(ctx, a.acme, aggregationOf(a.leaves[:2]...))), fault.CodeFrozen)
		}
		if c.family == "aggregate" { // five nodes, the seal and the import
			if checked := a.recheck(ctx, t, incident.Id); checked.Proofs != 7 || checked.Unchecked != 0 || len(checked.Suspects) != 0 {
				t.Errorf("the recheck: %v", checked)
			}
		}
		must(a.op.Incidents.Lift(ctx, &rppv1.LiftRequest{Id: incident.Id}))(t)
	}
}

func (a *aggregateWorld) historySurvives(ctx context.Context, t *testing.T) {
	head := a.history(ctx, t, "chain").Head.Id
	leafProof := fsm.DigestOf(a.fetch(ctx, t, a.leaves[0]))
	retained := len(must(a.acme.Jobs.List(ctx, &rppv1.ListRequest{}))(t).Jobs)
	a.ahead.Store(int64(2 * keepProofs))
	poll.Until(ctx, t, "the jobs without an unfetched proof expire", waitLimit, func() error {
		resp, err := a.acme.Jobs.List(ctx, &rppv1.ListRequest{})
		if err == nil && len(resp.Jobs) == retained {
			err = fmt.Errorf("all %d jobs are retained", retained)
		}
		return err
	})
	// The unfetched proofs outlast the jump, unless an operator shortens the retention.
	must(a.op.Cluster.SetSetting(ctx, &rppv1.SetSettingRequest{Key: fsm.RetentionKey, Value: (keepProofs / 2).String(), Confirm: true}))(t)
	poll.Until(ctx, t, "all other jobs expire", waitLimit, func() error {
		resp, err := a.acme.Jobs.List(ctx, &rppv1.ListRequest{})
		if err == nil && (len(resp.Jobs) != 1 || !bytes.Equal(resp.Jobs[0].Id, head)) {
			err = fmt.Errorf("%d jobs are retained", len(resp.Jobs))
		}
		return err
	})
	wantCode(t, "an expired aggregation", errorOf(a.acme.Aggregates.Get(ctx, &rppv1.GetAggregationRequest{Id: a.first.Id})), fault.CodeNoAggregation)
	a.ahead.Add(int64(keepProofs)) // so that the next collection is due at once
	for _, name := range a.names[:3] {
		voter := a.callAt(t, filepath.Join(a.opt.Dir, name), a.Node(name).APIAddress())
		poll.Until(ctx, t, name+" deletes the proof of an expired leaf", waitLimit, func() error {
			if _, err := voter.Peer.Chunk(ctx, &internalv1.ChunkRequest{Digest: leafProof[:]}); !fault.Is(err, fault.CodeNotFound) {
				return fmt.Errorf("it still has the proof (%v)", err)
			}
			return nil
		})
	}

	backup := a.backup(ctx, t)
	must(a.acme.Aggregates.RemoveHistory(ctx, &rppv1.RemoveHistoryRequest{Name: "chain"}))(t)
	wantCode(t, "a removed history", errorOf(a.acme.Aggregates.GetHistory(ctx, &rppv1.GetHistoryRequest{Name: "chain"})), fault.CodeNoHistory)
	a.restore(ctx, t, backup)
	if !bytes.Equal(a.fetch(ctx, t, a.history(ctx, t, "chain").Head.GetId()), a.file) {
		t.Fatal("the head has changed")
	}

	var next []byte
	poll.Until(ctx, t, "a worker is connected again", waitLimit, func() error {
		resp, err := submit(ctx, a.acme, a.witnesses[3], "")
		next = resp.GetJob().GetId()
		return err
	})
	for range 2 { // repeating an append does not append twice
		m, file := a.result(ctx, t, appendTo("chain", next))
		if h := a.history(ctx, t, "chain"); must(aggregate.SetOf(0).Verify(file))(t).Count != 4 || h.Leaves != 4 || !bytes.Equal(h.Head.GetId(), m.Root) {
			t.Errorf("the append: %v; the history: %v", m, h)
		}
	}
	poll.Until(ctx, t, "the audit records", waitLimit, func() error {
		for _, action := range []string{"aggregation.accept", "aggregation.cancel", "history.remove"} {
			if !slices.ContainsFunc(a.names[:3], func(voter string) bool { return a.audited(t, voter, action) > 0 }) {
				return fmt.Errorf("no voter has recorded %s", action)
			}
		}
		return nil
	})
}
