package node

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/worker"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/definition"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	widedefinition "rpp-node/prover/goldilocks/definition"
	widemerkle "rpp-node/prover/goldilocks/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/usercircuit/shapetest"
)

// readOnly matches the routes for users that do not change the cluster.
var readOnly = regexp.MustCompile(`/((Get|List|Read)\w*|Attend|Backup|BackupVoter|Coverage|FetchProof|Members|Profile|RequestIssuer|Snapshot|Status|Usage|Verify|Watch)$`)

// losses is a cluster whose clients lose the first answer of each mutation.
type losses struct {
	*life
	admin, tenant *api.Client
	between       func() // runs before the next attempt

	armed  bool
	routes map[string]bool // have lost an answer
	audit  map[string]int  // the expected records
}

func (s *losses) client(dir string) *api.Client {
	c, done := s.lossyClient(dir, func(route string) bool {
		if !s.armed || readOnly.MatchString(route) {
			return false
		}
		s.armed = false
		s.routes[route] = true
		s.between()
		return true
	})
	s.t.Cleanup(done)
	return c
}

// lose runs a call that must succeed although its first answer is lost, and expects one record of each action.
func (s *losses) lose(call func() error, actions ...string) {
	s.t.Helper()
	s.armed = true
	if err := call(); err != nil || s.armed {
		s.fatal(fmt.Errorf("%v: lost an answer: %t: %w", actions, !s.armed, err))
	}
	for _, action := range actions {
		s.audit[action]++
	}
}

func lost[Req, Res any](s *losses, call func(context.Context, *Req) (*Res, error), req *Req, actions ...string) *Res {
	s.t.Helper()
	var res *Res
	s.lose(func() (err error) {
		res, err = call(s.ctx, req)
		return err
	}, actions...)
	return res
}

func (s *losses) want(what string, got, want any) {
	s.t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		s.fail("%s: %v, want %v", what, got, want)
	}
}

func TestEveryMutationSurvivesALostAnswer(t *testing.T) {
	testenv.Long(t)
	synctest.Test(t, func(t *testing.T) {
		s := &losses{life: newLife(t, 3, 1), routes: map[string]bool{}, audit: map[string]int{}}
		s.world.validator("acme")
		s.admin = s.client(s.operatorDir())
		s.tenant = s.client(s.data("acme"))

		s.between = func() {}
		before := s.leader().Name()
		moved := lost(s, s.admin.Cluster.TransferLeadership, &rppv1.TransferLeadershipRequest{}, "leadership.transfer")
		s.want("the leader has changed", moved.Leader != before && moved.Leader == s.leader().Name(), true)

		s.pieces() // Another leader would ask for the upload to begin again.

		s.between = func() { // Another leader gets the second attempt, at another time.
			s.leader().services.members.HandOver()
			time.Sleep(time.Second)
		}
		for _, part := range []func(){s.membership, s.keys, s.circuits, s.jobs, s.aggregates, s.incidents, s.auditLoss, s.restore, s.dualControl} {
			part()
		}
		s.wantRecords(s.audit)
		for _, route := range api.Routes() {
			if strings.HasPrefix(route, "/rpp.v1.") && !readOnly.MatchString(route) && !s.routes[route] {
				s.fail("no answer of %s was lost", route)
			}
		}
	})
}

func (s *losses) membership() {
	c := s.admin.Cluster
	token := lost(s, c.CreateToken, &rppv1.CreateTokenRequest{Role: "auditor"})
	s.want("tokens, with the four that the cluster began with", s.audited(s.leader(), "token.create"), 5)
	request := func() []byte {
		key, err := identity.NewKey(s.leader().self.Rand)
		check(s.t, err)
		csr, err := identity.NewCSR(key)
		check(s.t, err)
		return csr
	}
	lost(s, s.client("").Join.Join, &internalv1.JoinRequest{Token: token.Token, Csr: request()})
	s.want("joins", s.audited(s.leader(), "node.join"), 5)
	lost(s, s.client(s.data("voter-2")).Peer.AdmitOperator, &internalv1.AdmitOperatorRequest{Csr: request()}, "operator.admit")
	lost(s, c.RevokeToken, &rppv1.RevokeTokenRequest{Id: token.Id}, "token.revoke")
	_, user := s.user("auditor")
	lost(s, c.Remove, &rppv1.RemoveRequest{Node: user}, "node.remove")
	lost(s, c.Drain, &rppv1.DrainRequest{Node: "voter-3"}, "node.drain")
	lost(s, c.Finalise, &rppv1.FinaliseRequest{})
	s.want("the former value", lost(s, c.SetSetting, &rppv1.SetSettingRequest{Key: "limits.split_max", Value: "3"}, "settings.change").Former, "16")
	s.want("the former value", lost(s, c.SetSetting, &rppv1.SetSettingRequest{Key: "limits.split_max", ToDefault: true}, "settings.change").Former, "3")
	s.want("the gossip key", lost(s, c.RotateGossipKey, &rppv1.RotateGossipKeyRequest{}, "gossip.rotate").Version, 1)

	asked, err := c.RequestIssuer(s.ctx, &rppv1.RequestIssuerRequest{})
	check(s.t, err)
	chain, err := s.root.IssueIssuer(asked.Csr, identity.NodeID(asked.Owner))
	check(s.t, err)
	lost(s, c.TakeIssuer, &rppv1.TakeIssuerRequest{Chain: identity.EncodeChain(chain), Root: s.root.Root().Raw}, "issuer.take")
}

func (s *losses) auditLoss() {
	s.rollBack("worker-1", 1)
	lost(s, s.admin.Audit.AcceptLoss, &rppv1.AcceptLossRequest{Node: "worker-1", Reason: "a snapshot"}, "audit.accept")
}

func (s *losses) keys() {
	lost(s, s.admin.Keys.Preload, &rppv1.PreloadRequest{Families: []string{"pruning"}}, "key.preload")
	s.want("the epoch", lost(s, s.admin.Keys.Rotate, &rppv1.RotateRequest{Family: "pruning"}, "key.rotate").Epoch, 2)
	former := s.status().MinCircuitVersion
	s.want("the former minimum", lost(s, s.admin.Cluster.SetMinVersion, &rppv1.SetMinVersionRequest{Version: 3 - former}, "cluster.min-version").Former, former)

	key := bytes.Repeat([]byte{1}, 32)
	lost(s, s.tenant.Keys.RegisterValidator, &rppv1.RegisterValidatorRequest{PublicKey: key, VrfRoot: key, Epoch: 1}, "vrf.rotate")
	spend := &rppv1.SpendLeafRequest{PublicKey: key}
	lost(s, s.tenant.Keys.SpendLeaf, spend)
	_, err := s.tenant.Keys.SpendLeaf(s.ctx, spend)
	wantCode(s.t, "a new call for the same leaf", err, fault.CodeLeafSpent)
	key = bytes.Repeat([]byte{2}, 32)
	next := &rppv1.RegisterValidatorRequest{PublicKey: key, VrfRoot: key, Epoch: 2, RevokeReason: "leaked", Fresh: true}
	s.want("revoked roots", lost(s, s.tenant.Keys.RegisterValidator, next, "vrf.rotate", "vrf.revoke").Revoked, 1)
}

func (s *losses) circuits() {
	file, err := os.ReadFile("../../prover/definition/testdata/08-batch-babybear-poseidon2.circuit")
	check(s.t, err)
	system, err := definition.Decode(file)
	check(s.t, err)
	lost(s, s.admin.Circuits.Configure, &rppv1.ConfigureCircuitsRequest{Settings: &rppv1.CircuitSettings{Enabled: true}}, "circuit.configure")
	register := &rppv1.RegisterCircuitRequest{Body: definition.EncodeBody(system), Values: definition.EncodeValues(system)}
	circuit := lost(s, s.tenant.Circuits.Register, register, "circuit.register").Circuit
	removed := lost(s, s.tenant.Circuits.Remove, &rppv1.RemoveCircuitRequest{Fingerprint: circuit.Fingerprint}, "circuit.remove")
	s.want("the removed circuit", removed.Circuit.GetFingerprint(), circuit.Fingerprint)
}

func (s *losses) pieces() {
	large := shapetest.H.WithLogRows(16).Body(s.t)
	large.PrepCap = make([]widemerkle.Digest, 1<<large.FRI.CapHeight)
	values := make([]byte, widedefinition.ValuesBytes(large))
	pieces := fsm.PiecesOf(values)
	configure := func(enabled bool) {
		lost(s, s.admin.Circuits.Configure, &rppv1.ConfigureCircuitsRequest{Settings: &rppv1.CircuitSettings{Enabled: enabled}}, "circuit.configure")
	}
	configure(true)
	defer configure(false)
	register := &rppv1.RegisterCircuitRequest{Body: widedefinition.EncodeBody(large), PieceDigests: []byte(pieces)}
	before := len(lost(s, s.tenant.Circuits.Register, register).MissingPieces)
	digest, last := pieces.Digest(), pieces.Count()-1
	data := values[:fsm.PieceSize(uint64(len(values)), last)]
	lost(s, s.tenant.Circuits.StorePiece, &rppv1.StorePieceRequest{PiecesDigest: digest[:], Index: uint32(last), Data: data})
	s.want("the missing pieces", len(lost(s, s.tenant.Circuits.Register, register).MissingPieces), before-1)
}

// submit returns the ID of a new job.
func (s *losses) submit() []byte {
	return lost(s, s.tenant.Jobs.Submit, &rppv1.SubmitRequest{Family: "pruning", Witness: s.witness()}, "job.accept").Job.Id
}

func (s *losses) jobs() {
	s.held()
	tenants := s.admin.Tenants
	first := s.submit()
	s.want("the job", lost(s, s.tenant.Jobs.Cancel, &rppv1.CancelRequest{Id: first}, "job.cancel").Job.State, rppv1.JobState_JOB_STATE_CANCELLED)
	s.want("deleted jobs", lost(s, s.tenant.Tenants.DeleteJobs, &rppv1.DeleteJobsRequest{Jobs: [][]byte{first}}, "job.delete").Deleted, 1)
	s.submit()
	s.want("cancelled jobs", lost(s, tenants.CancelJobs, &rppv1.CancelTenantJobsRequest{Tenant: "acme"}, "tenant.cancel").Cancelled, 1)
	lost(s, tenants.Set, &rppv1.SetTenantRequest{Tenant: "acme", Weight: proto.Uint32(2)}, "tenant.set")
	lost(s, tenants.Suspend, &rppv1.SuspendTenantRequest{Tenant: "other", Reason: "unpaid"}, "tenant.suspend")
	lost(s, tenants.Suspend, &rppv1.SuspendTenantRequest{Tenant: "other", Resume: true}, "tenant.resume")
}

// ownAggregate aggregates one proof without the cluster.
func (s *losses) ownAggregate() []byte {
	proof := s.independentProof(s.witness())
	leaf, err := container.Decode(proof)
	check(s.t, err)
	plan, err := aggregate.SetOf(0).Plan([]aggregate.Input{{Leaf: leaf}})
	check(s.t, err)
	prover := aggregate.NewProver(aggregate.SetOf(0))
	defer prover.Release()
	read := func(int) ([]byte, error) { return proof, nil }
	file, err := prover.Run(plan, read, stark.Options{Device: device.NewCPU(1), Plan: shard.DefaultPlan()}, nil)
	check(s.t, err)
	return file
}

func (s *losses) aggregates() {
	c := s.tenant.Aggregates
	file := s.ownAggregate()
	s.setRule(func(_ context.Context, _ string, t *worker.Task) (*worker.Result, error) {
		return &worker.Result{ProofFile: bytes.Clone(t.Witness)}, nil
	})
	head := lost(s, c.Import, &rppv1.ImportAggregateRequest{AggregateFile: file}, "job.accept").Job.Id
	_, err := s.op.Watch(s.ctx, [32]byte(head), nil)
	check(s.t, err)
	lost(s, c.Submit, &rppv1.SubmitAggregationRequest{History: "chain", Inputs: []*rppv1.AggregationInput{{Job: head}}}, "aggregation.accept")
	lost(s, c.RewindHistory, &rppv1.RewindHistoryRequest{Name: "chain", To: head}, "history.rewind")
	s.want("the removed history", lost(s, c.RemoveHistory, &rppv1.RemoveHistoryRequest{Name: "chain"}, "history.remove").History.GetName(), "chain")

	s.held()
	waiting := lost(s, c.Submit, &rppv1.SubmitAggregationRequest{Inputs: []*rppv1.AggregationInput{{Job: s.submit()}}}, "aggregation.accept")
	lost(s, c.Cancel, &rppv1.CancelAggregationRequest{Id: waiting.Aggregation.Id}, "aggregation.cancel")
}

func (s *losses) incidents() {
	c := s.admin.Incidents
	id := lost(s, c.Contain, &rppv1.ContainRequest{Family: "state"}, "incident.contain").Incident.Id
	s.lose(func() error {
		return s.admin.Stream(s.ctx, rppv1connect.IncidentServiceRecheckProcedure, func(ctx context.Context) error {
			stream, err := c.Recheck(ctx, &rppv1.RecheckRequest{Id: id})
			if err != nil {
				return err
			}
			defer stream.Close()
			_, err = stream.Receive() // There are no proofs, so the first message has the result.
			return err
		})
	}, "incident.recheck")
	lost(s, c.Lift, &rppv1.LiftRequest{Id: id}, "incident.lift")
	s.want("the family is frozen", s.leader().services.keys.FamilyOf("state").Frozen, false)

	entry := lost(s, c.Quarantine, &rppv1.QuarantineRequest{Kind: "witness", Subject: fmt.Sprintf("%x", s.submit()), Reason: "test"}, "quarantine.add")
	s.want("ended jobs", entry.Ended, 1)
	lost(s, s.admin.Cluster.LiftQuarantine, &rppv1.LiftQuarantineRequest{Kind: "witness", Subject: entry.Subject}, "quarantine.lift")
}

func (s *losses) restore() {
	file := []byte("a proof")
	digest := fsm.DigestOf(file)
	lost(s, s.admin.Cluster.RestoreProof, &rppv1.RestoreProofRequest{Digest: digest[:], ProofFile: file})
	lost(s, s.admin.Cluster.RecordBackup, &rppv1.RecordBackupRequest{TakenMs: s.now().UnixMilli()})
	saved := s.backedUpState()
	digest = fsm.DigestOf(saved)
	s.lose(func() error {
		return s.admin.Stream(s.ctx, rppv1connect.ClusterServiceRestoreProcedure, func(ctx context.Context) error {
			stream, err := s.admin.Cluster.Restore(ctx)
			if err != nil {
				return err
			}
			_ = stream.Send(&rppv1.RestoreRequest{Size: uint64(len(saved)), Digest: digest[:], Data: saved}) // Closing returns the cause.
			_, err = stream.CloseAndReceive()
			return err
		})
	}, "cluster.restore")
}

func (s *losses) dualControl() {
	var names []string
	var approvers []*api.Client
	for range 2 {
		dir, name := s.user("auditor")
		names = append(names, name)
		approvers = append(approvers, s.client(dir))
	}
	lost(s, s.admin.Control.SetApprovers, &rppv1.SetApproversRequest{Approvers: names}, "control.set")
	dangerous := &rppv1.CreateTokenRequest{Role: "operator"}
	ask := func() uint64 {
		_, err := s.admin.Cluster.CreateToken(s.ctx, dangerous)
		wantCode(s.t, "a call without approval", err, fault.CodeApproval)
		s.audit["control.ask"]++
		control, err := s.admin.Control.GetControl(s.ctx, &rppv1.GetControlRequest{})
		check(s.t, err)
		return control.Requests[0].Id
	}
	id := ask()
	for i, approver := range approvers {
		s.want("approved", lost(s, approver.Control.Approve, &rppv1.ApproveRequest{Id: id}, "control.approve").Request.Approved, i == 1)
	}
	lost(s, s.admin.Cluster.CreateToken, dangerous, "control.use")
	lost(s, approvers[0].Control.Reject, &rppv1.RejectRequest{Id: ask()}, "control.reject")
}
