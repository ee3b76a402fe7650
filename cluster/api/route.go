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
	read    time.Duration // for the body

	// answerMax bounds the body that a client reads of an answer. It is 0 for no bound.
	answerMax int64

	// repeatable calls may be sent again when it is unknown whether they were done.
	repeatable bool

	// secret requests can carry the witness of a hiding proof, so they are read into buffers that can be wiped.
	secret bool

	action identity.Action // also the path
}

const (
	repeatable = true
	once       = false
)

func short(where place, repeatable bool) route {
	return route{where: where, class: small, bodyMax: smallBodyMax, timeout: smallTimeout, read: readTimeout, repeatable: repeatable}
}

func long(where place, repeatable bool) route {
	r := short(where, repeatable)
	r.timeout = patientTimeout
	return r
}

func heavy(where place, c class, bodyMax int64) route {
	return route{where: where, class: c, bodyMax: bodyMax, timeout: largeTimeout, read: largeTimeout, repeatable: repeatable}
}

func withWitness(where place, c class) route {
	r := heavy(where, c, witnessBodyMax)
	r.secret = true
	return r
}

func withProfile(where place) route {
	r := long(where, once)
	r.answerMax = profileBodyMax
	return r
}

func streaming(where place, bodyMax int64) route {
	return route{where: where, class: stream, bodyMax: bodyMax, repeatable: once}
}

// routes has a row for every procedure; a test compares it with the contracts.
var routes = actions(map[identity.Action]route{
	identity.JobSubmit:     withWitness(leader, large),
	identity.JobGet:        short(leader, repeatable),
	identity.JobWatch:      streaming(leader, smallBodyMax),
	identity.JobAttend:     short(leader, repeatable),
	identity.JobList:       short(leader, repeatable),
	identity.JobCancel:     short(leader, repeatable),
	identity.JobFetchProof: short(voter, repeatable),
	identity.JobGetBundle:  short(voter, repeatable),
	identity.JobVerify:     heavy(here, large, proofBodyMax),

	identity.ClusterStatus:             short(here, repeatable),
	identity.ClusterMembers:            short(here, repeatable),
	identity.ClusterCreateToken:        short(leader, once),
	identity.ClusterListTokens:         short(leader, repeatable),
	identity.ClusterRevokeToken:        short(leader, repeatable),
	identity.ClusterDrain:              short(leader, repeatable),
	identity.ClusterRemove:             long(leader, repeatable),
	identity.ClusterTransferLeadership: short(leader, once),
	identity.ClusterSnapshot:           long(voter, repeatable),
	identity.ClusterBackup:             streaming(leader, smallBodyMax),
	identity.ClusterRestore:            streaming(leader, restoreBodyMax),
	identity.ClusterRestoreProof:       heavy(leader, large, circuitBodyMax),
	identity.ClusterRotateGossipKey:    long(leader, once),
	identity.ClusterListQuarantine:     short(leader, repeatable),
	identity.ClusterLiftQuarantine:     short(leader, repeatable),
	identity.ClusterFinalise:           short(leader, repeatable),
	identity.ClusterSetMinVersion:      short(leader, repeatable),
	identity.ClusterRequestIssuer:      short(leader, repeatable),
	identity.ClusterTakeIssuer:         short(leader, repeatable),
	identity.ClusterProfile:            withProfile(voter),

	identity.KeyPreload:  long(leader, repeatable),
	identity.KeyCoverage: short(leader, repeatable),
	identity.KeyRotate:   long(leader, once),

	identity.KeyRegisterValidator: short(leader, repeatable),
	identity.KeySpendLeaf:         short(leader, once),
	identity.KeyListValidators:    short(leader, repeatable),

	identity.CircuitRegister:  heavy(leader, large, circuitBodyMax),
	identity.CircuitGet:       short(leader, repeatable),
	identity.CircuitList:      short(leader, repeatable),
	identity.CircuitRemove:    short(leader, once),
	identity.CircuitConfigure: short(leader, repeatable),

	identity.AggregateSubmit:        heavy(leader, large, aggregationBodyMax),
	identity.AggregateGet:           short(leader, repeatable),
	identity.AggregateList:          short(leader, repeatable),
	identity.AggregateCancel:        short(leader, repeatable),
	identity.AggregateImport:        heavy(leader, large, proofBodyMax),
	identity.AggregateListHistories: short(leader, repeatable),
	identity.AggregateGetHistory:    short(leader, repeatable),
	identity.AggregateRemoveHistory: short(leader, once),
	identity.AggregateRewindHistory: short(leader, once),

	identity.TenantList:       short(leader, repeatable),
	identity.TenantSet:        short(leader, repeatable),
	identity.TenantSuspend:    short(leader, repeatable),
	identity.TenantCancelJobs: long(leader, repeatable),
	identity.TenantDeleteJobs: {where: leader, class: large, bodyMax: aggregationBodyMax, timeout: largeTimeout, read: readTimeout},
	identity.TenantUsage:      short(leader, repeatable),

	identity.IncidentContain:    short(leader, repeatable),
	identity.IncidentRecheck:    streaming(leader, smallBodyMax),
	identity.IncidentList:       short(leader, repeatable),
	identity.IncidentLift:       short(leader, repeatable),
	identity.IncidentQuarantine: short(leader, repeatable),

	identity.ControlGet:     short(leader, repeatable),
	identity.ControlSet:     short(leader, repeatable),
	identity.ControlApprove: short(leader, repeatable),
	identity.ControlReject:  short(leader, once),

	identity.AuditRead: streaming(here, smallBodyMax),

	identity.CapacityReadLoad: streaming(voter, smallBodyMax),

	identity.Join: {where: leader, class: joining, bodyMax: smallBodyMax, timeout: smallTimeout, read: readTimeout},

	identity.PeerRenew:         short(voter, repeatable),
	identity.PeerAdmitOperator: short(direct, repeatable),
	identity.PeerRenewIssuer:   short(here, repeatable),
	identity.PeerStoreWitness:  withWitness(here, peer),
	identity.PeerReceipt:       heavy(here, peer, releasedBodyMax),
	identity.PeerStoreCircuit:  heavy(here, peer, circuitBodyMax),
	identity.PeerChunk:         short(here, repeatable),
	identity.PeerTimeline:      short(here, repeatable),
	identity.PeerTakeProfile:   withProfile(here),
	identity.PeerReadIndex:     short(direct, repeatable),
	identity.PeerKeepFiles:     long(voter, repeatable),
	identity.PeerCountFiles:    short(voter, repeatable),
	identity.PeerNoteFetched:   short(direct, repeatable),
	identity.PeerGossipKey:     short(here, repeatable),
	identity.PeerReport:        {where: leader, class: report, bodyMax: reportBodyMax, timeout: smallTimeout, read: readTimeout, repeatable: repeatable},

	identity.WorkerSession: streaming(direct, releasedBodyMax+journalBytesMax),
	identity.ShardConduct:  streaming(here, pieceBodyMax),

	identity.HealthCheck: short(here, repeatable),
	identity.HealthWatch: streaming(here, smallBodyMax),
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
