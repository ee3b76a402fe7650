package api

import (
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/identity"
)

// place is who can answer.
type place uint8

const (
	here   place = iota // the node that is asked
	voter               // any voter; a worker sends the caller to the leader
	leader              // the leader: others pass people's calls on, and send nodes to it
	direct              // the leader, but the caller must call it itself
)

// class is which room a call takes.
type class uint8

const (
	small class = iota
	joining
	large // bodies of clients
	peer  // bodies of nodes: clients cannot starve them
	stream
	report // what nodes tell the leader: their other calls cannot starve it
	page   // the plain pages
	classCount
)

// route is what the edge knows about a procedure.
type route struct {
	where place
	class class

	// bodyMax bounds the whole body; in streams of requests, each message.
	bodyMax int64
	timeout time.Duration // of a stream: none

	// answerMax bounds the body that a client reads of an answer. It is 0 for no bound.
	answerMax int64

	effect effect

	// secret requests can carry the witness of a hiding proof, so they are read into buffers that can be wiped.
	secret bool

	action identity.Action // also the path
}

// effect says what a second run of a call would do.
type effect uint8

const (
	// unrepeatable calls, such as sessions and profiles, are not sent again once a node may have received them.
	unrepeatable effect = iota
	// harmless calls read, or change nothing that a caller could notice twice.
	harmless
	// keyed calls are mutations that the cluster recognises by their content, such as a job's idempotency key.
	keyed
	// idempotent calls are mutations that lead to the same state. Their request ID prevents a second audit record.
	idempotent
	// unique calls are mutations that are safe to repeat only if the cluster remembers request IDs.
	unique
)

func (e effect) mutates() bool { return e == keyed || e.hasRequestID() }

func (e effect) hasRequestID() bool { return e == idempotent || e == unique }

func short(where place, e effect) route {
	return route{where: where, class: small, bodyMax: smallBodyMax, timeout: smallTimeout, effect: e}
}

func long(where place, e effect) route {
	r := short(where, e)
	r.timeout = longWaitTimeout
	return r
}

func heavy(where place, c class, bodyMax int64, e effect) route {
	return route{where: where, class: c, bodyMax: bodyMax, timeout: largeTimeout, effect: e}
}

func withWitness(where place, c class, e effect) route {
	r := heavy(where, c, witnessBodyMax, e)
	r.secret = true
	return r
}

func withProfile(where place) route {
	r := long(where, unrepeatable)
	r.answerMax = profileBodyMax
	return r
}

func streaming(where place, bodyMax int64, e effect) route {
	return route{where: where, class: stream, bodyMax: bodyMax, effect: e}
}

// routes has a row for every procedure; a test compares it with the contracts.
var routes = actions(map[identity.Action]route{
	identity.JobSubmit:     withWitness(leader, large, keyed),
	identity.JobGet:        short(leader, harmless),
	identity.JobWatch:      streaming(leader, smallBodyMax, harmless),
	identity.JobAttend:     short(leader, harmless),
	identity.JobList:       short(leader, harmless),
	identity.JobCancel:     short(leader, idempotent),
	identity.JobFetchProof: short(voter, harmless),
	identity.JobGetBundle:  short(voter, harmless),
	identity.JobActivity:   short(leader, harmless),
	identity.JobVerify:     heavy(here, large, proofBodyMax, harmless),

	identity.ClusterStatus:             short(here, harmless),
	identity.ClusterMembers:            short(here, harmless),
	identity.ClusterCreateToken:        short(leader, unique),
	identity.ClusterListTokens:         short(leader, harmless),
	identity.ClusterRevokeToken:        short(leader, unique),
	identity.ClusterDrain:              short(leader, idempotent),
	identity.ClusterRemove:             long(leader, unique),
	identity.ClusterTransferLeadership: short(leader, unique),
	identity.ClusterSnapshot:           long(voter, harmless),
	identity.ClusterBackup:             streaming(leader, smallBodyMax, harmless),
	identity.ClusterBackupVoter:        streaming(voter, smallBodyMax, harmless),
	identity.ClusterRecordBackup:       short(leader, harmless),
	identity.ClusterRestore:            streaming(leader, restoreBodyMax, unique),
	identity.ClusterRestoreProof:       heavy(leader, large, circuitBodyMax, harmless),
	identity.ClusterRotateGossipKey:    long(leader, unique),
	identity.ClusterListQuarantine:     short(leader, harmless),
	identity.ClusterLiftQuarantine:     short(leader, unique),
	identity.ClusterFinalise:           short(leader, idempotent),
	identity.ClusterSetSetting:         short(leader, idempotent),
	identity.ClusterApplySettings:      short(leader, idempotent),
	identity.ClusterSetMinVersion:      short(leader, idempotent),
	identity.ClusterRequestIssuer:      short(leader, harmless),
	identity.ClusterTakeIssuer:         short(leader, keyed),
	identity.ClusterProfile:            withProfile(voter),

	identity.KeyPreload:  long(leader, harmless),
	identity.KeyCoverage: short(leader, harmless),
	identity.KeyRotate:   long(leader, unique),

	identity.KeyRegisterValidator: short(leader, idempotent),
	identity.KeySpendLeaf:         short(leader, unique),
	identity.KeyListValidators:    short(leader, harmless),

	identity.CircuitRegister:   heavy(leader, large, circuitBodyMax, keyed),
	identity.CircuitStorePiece: heavy(leader, large, valuesPieceBodyMax, harmless),
	identity.CircuitGet:        short(leader, harmless),
	identity.CircuitList:       short(leader, harmless),
	identity.CircuitRemove:     short(leader, unique),
	identity.CircuitConfigure:  short(leader, idempotent),

	identity.AggregateSubmit:        heavy(leader, large, aggregationBodyMax, keyed),
	identity.AggregateGet:           short(leader, harmless),
	identity.AggregateList:          short(leader, harmless),
	identity.AggregateCancel:        short(leader, idempotent),
	identity.AggregateImport:        heavy(leader, large, proofBodyMax, keyed),
	identity.AggregateListHistories: short(leader, harmless),
	identity.AggregateGetHistory:    short(leader, harmless),
	identity.AggregateRemoveHistory: short(leader, unique),
	identity.AggregateRewindHistory: short(leader, unique),

	identity.TenantList:       short(leader, harmless),
	identity.TenantSet:        short(leader, idempotent),
	identity.TenantSuspend:    short(leader, idempotent),
	identity.TenantCancelJobs: long(leader, idempotent),
	identity.TenantDeleteJobs: {where: leader, class: large, bodyMax: aggregationBodyMax, timeout: largeTimeout, effect: unique},
	identity.TenantUsage:      short(leader, harmless),

	identity.IncidentContain:    short(leader, unique),
	identity.IncidentRecheck:    streaming(leader, smallBodyMax, idempotent),
	identity.IncidentList:       short(leader, harmless),
	identity.IncidentLift:       short(leader, idempotent),
	identity.IncidentQuarantine: short(leader, idempotent),

	identity.ControlGet:     short(leader, harmless),
	identity.ControlSet:     short(leader, idempotent),
	identity.ControlApprove: short(leader, idempotent),
	identity.ControlReject:  short(leader, unique),

	identity.AuditRead:       streaming(here, smallBodyMax, harmless),
	identity.AuditAcceptLoss: short(leader, unique),

	identity.CapacityReadLoad: streaming(voter, smallBodyMax, harmless),

	identity.Join: {where: leader, class: joining, bodyMax: smallBodyMax, timeout: smallTimeout, effect: harmless},

	identity.PeerRenew:         short(voter, harmless),
	identity.PeerAdmitOperator: short(direct, idempotent),
	identity.PeerRenewIssuer:   short(here, harmless),
	identity.PeerOfferIssuer:   short(voter, harmless),
	identity.PeerReadTrust:     short(voter, harmless),
	identity.PeerReadHistory:   short(voter, harmless),
	identity.PeerStoreWitness:  withWitness(here, peer, harmless),
	identity.PeerReceipt:       heavy(here, peer, releasedBodyMax, harmless),
	identity.PeerStoreCircuit:  heavy(here, peer, circuitBodyMax, harmless),
	identity.PeerChunk:         short(here, harmless),
	identity.PeerTimeline:      short(here, harmless),
	identity.PeerTakeProfile:   withProfile(here),
	identity.PeerReadIndex:     short(direct, harmless),
	identity.PeerKeepFiles:     long(voter, harmless),
	identity.PeerCountFiles:    short(voter, harmless),
	identity.PeerNoteFetched:   short(direct, harmless),
	identity.PeerGossipKey:     short(here, harmless),
	identity.PeerReport:        {where: leader, class: report, bodyMax: reportBodyMax, timeout: smallTimeout, effect: harmless},

	identity.WorkerSession: streaming(direct, releasedBodyMax+journalBytesMax, unrepeatable),
	identity.ShardConduct:  streaming(here, pieceBodyMax, unrepeatable),

	identity.HealthCheck: short(here, harmless),
	identity.HealthWatch: streaming(here, smallBodyMax, harmless),
})

// actions writes each route's key into it and turns the keys into paths.
func actions(rows map[identity.Action]route) map[string]*route {
	table := make(map[string]*route, len(rows))
	for action, r := range rows {
		r.action = action
		table[string(action)] = &r
	}
	return table
}

// Routes lists the paths of all routes.
func Routes() []string {
	var list []string
	for path := range routes {
		list = append(list, path)
	}
	slices.Sort(list)
	return list
}

// contracts are the files whose services are served.
var contracts = []protoreflect.FileDescriptor{
	rppv1.File_rpp_v1_jobs_proto,
	rppv1.File_rpp_v1_cluster_proto,
	rppv1.File_rpp_v1_circuits_proto,
	rppv1.File_rpp_v1_aggregates_proto,
	rppv1.File_rpp_v1_tenants_proto,
	rppv1.File_rpp_v1_incidents_proto,
	rppv1.File_rpp_v1_control_proto,
	rppv1.File_rpp_v1_audit_proto,
	rppv1.File_rpp_v1_capacity_proto,
	internalv1.File_rpp_internal_v1_internal_proto,
}

// checkRoutes refuses to serve a procedure that the table does not know.
func checkRoutes() error {
	for _, file := range contracts {
		for i := range file.Services().Len() {
			service := file.Services().Get(i)
			for j := range service.Methods().Len() {
				path := fmt.Sprintf("/%s/%s", service.FullName(), service.Methods().Get(j).Name())
				if routes[path] == nil {
					return fmt.Errorf("api: %s has no route", path)
				}
			}
		}
	}
	return nil
}
