package metrics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// raft is where this node stands in the replicated log.
type raft struct{ term, leader, commit, applied prometheus.Gauge }

func (m *Metrics) newRaft() raft {
	return raft{
		term:    m.gauge("rpp_cluster_raft_term", "Raft term of this node."),
		leader:  m.gauge("rpp_cluster_raft_leader", "1 if this node is the leader."),
		commit:  m.gauge("rpp_cluster_raft_commit_index", "Last log index known to be committed."),
		applied: m.gauge("rpp_cluster_raft_applied_index", "Last log index that this node has applied."),
	}
}

// SetRaft says where this node stands.
func (m *Metrics) SetRaft(term, commit, applied uint64, leads bool) {
	m.raft.term.Set(float64(term))
	m.raft.commit.Set(float64(commit))
	m.raft.applied.Set(float64(applied))
	m.raft.leader.Set(0)
	if leads {
		m.raft.leader.Set(1)
	}
}

// queue is what the scheduler of a leader does.
type queue struct {
	waiting         *prometheus.GaugeVec
	running, leases prometheus.Gauge
	oldest, work    prometheus.Gauge
	unserved        prometheus.Gauge
	wait            *prometheus.HistogramVec
	jobs, events    *prometheus.CounterVec
	receipts        *prometheus.CounterVec
	sessions, busy  prometheus.Gauge
	needed          prometheus.Gauge
	absent, unfed   prometheus.Gauge
}

func (m *Metrics) newQueue() queue {
	q := queue{
		waiting: m.gauges("rpp_cluster_queue_jobs", "Number of accepted jobs that are not yet assigned to a device.", "class"),
		running: m.gauge("rpp_cluster_running_jobs", "Number of jobs that are assigned to a device."),
		leases:  m.gauge("rpp_cluster_leases", "Number of active leases. A split has one for each participant."),
		oldest:  m.gauge("rpp_cluster_oldest_unproven_seconds", "Age of the oldest accepted job without a proof."),
		work:    m.gauge("rpp_cluster_waiting_work_seconds", "Predicted time that one average worker would need for all unassigned jobs, except stranded jobs. To autoscale, add workers for it to rpp_cluster_busy_workers."),
		wait:    m.histograms("rpp_cluster_queue_wait_seconds", "Time from the acceptance of a job to its first grant. An election restarts the wait of a job that no worker has.", waitSeconds, "class"),
		jobs:    m.counters("rpp_cluster_jobs_total", "Number of jobs, by outcome. Every voter exports the totals of the whole cluster while it has a leader, so do not add voters up.", "state"),
		unserved: m.gauge("rpp_cluster_oldest_unserved_seconds",
			"Age of the oldest accepted job without a proof, apart from the jobs of a tenant's own circuits while a device works for that tenant."),
		events:   m.counters("rpp_cluster_lease_events_total", "Number of scheduler decisions that this node has made as the leader, by kind.", "event"),
		receipts: m.counters("rpp_cluster_receipts_total", "Number of answers from voters that were asked to verify a proof, by outcome.", "outcome"),
		sessions: m.gauge("rpp_cluster_worker_sessions", "Number of workers with an open session."),
		busy:     m.gauge("rpp_cluster_busy_workers", "Number of workers that have a job and are not shutting down. A helper counts only if its group needs its memory. An autoscaler must keep at least this many."),
		needed: m.gauge("rpp_cluster_needed_workers",
			"Number of busy workers, plus the most workers that one waiting job needs at a time. It is at least the size of any group for whose lack a job was refused in the last five minutes."),
		absent: m.gauge("rpp_cluster_caller_absent_jobs", "Number of attached jobs that get no lease because their caller is absent."),
		unfed:  m.gauge("rpp_cluster_unfed_leases", "Number of leases of attached jobs whose traces have not reached the worker yet."),
	}
	for _, c := range classes {
		q.waiting.WithLabelValues(c)
		q.wait.WithLabelValues(c)
	}
	zero(q.jobs, jobStates)
	zero(q.events, leaseEvents)
	zero(q.receipts, receipts)
	return q
}

// SetWaiting says how many jobs of a class wait.
func (m *Metrics) SetWaiting(class string, count int) {
	m.queue.waiting.WithLabelValues(classes.of(class)).Set(float64(count))
}

// SetRunning says how many jobs are on a device, how many leases run, and how old the
// oldest accepted job without a proof is.
func (m *Metrics) SetRunning(jobs, leases int, oldest time.Duration) {
	m.queue.running.Set(float64(jobs))
	m.queue.leases.Set(float64(leases))
	m.queue.oldest.Set(oldest.Seconds())
}

// SetWaitingWork says how long one average worker would need for the jobs that wait.
func (m *Metrics) SetWaitingWork(work time.Duration) { m.queue.work.Set(work.Seconds()) }

// SetUnserved sets the age of the oldest job that is not meant to queue.
func (m *Metrics) SetUnserved(age time.Duration) { m.queue.unserved.Set(age.Seconds()) }

// SetBusyWorkers says how many workers have a job.
func (m *Metrics) SetBusyWorkers(count int) { m.queue.busy.Set(float64(count)) }

// SetNeededWorkers sets the number of workers that the running jobs and the largest waiting job need.
func (m *Metrics) SetNeededWorkers(count int) { m.queue.needed.Set(float64(count)) }

// SetAttached says how many attached jobs wait for their caller, and how many leases wait for their traces.
func (m *Metrics) SetAttached(absent, unfed int) {
	m.queue.absent.Set(float64(absent))
	m.queue.unfed.Set(float64(unfed))
}

// SetSessions says how many workers have an open stream.
func (m *Metrics) SetSessions(count int) { m.queue.sessions.Set(float64(count)) }

// Granted counts how long a job waited for its first grant.
func (m *Metrics) Granted(class string, waited time.Duration) {
	m.queue.wait.WithLabelValues(classes.of(class)).Observe(waited.Seconds())
}

// Jobs says how many jobs have ever entered a state, as the cluster agrees on it.
func (m *Metrics) Jobs(state string, total uint64) {
	j := jobStates.of(state)
	m.queue.jobs.WithLabelValues(j).Add(m.totals.grown("jobs", j, float64(total)))
}

// LeaseEvents counts new decisions of the scheduler.
func (m *Metrics) LeaseEvents(event string, count uint64) {
	m.queue.events.WithLabelValues(leaseEvents.of(event)).Add(float64(count))
}

// ReceiptCame counts a voter's answer: signed, rejected or unavailable.
func (m *Metrics) ReceiptCame(outcome string) {
	m.queue.receipts.WithLabelValues(receipts.of(outcome)).Inc()
}

// members is who else is there and which keys they hold.
type members struct {
	gossip, coverage *prometheus.GaugeVec
	quarantined      *prometheus.GaugeVec
	mayFail          *prometheus.GaugeVec
	voters, alive    prometheus.Gauge
}

func (m *Metrics) newMembers() members {
	g := members{
		gossip:   m.gauges("rpp_cluster_gossip_members", "Number of nodes known through gossip, including this node. On a voter, a worker with a live session counts as alive.", "liveness"),
		coverage: m.gauges("rpp_cluster_key_coverage_ratio", "Fraction of nodes that hold every current key of a family. Only the leader exports it, and only for families that have keys.", "proof"),
		voters:   m.gauge("rpp_cluster_voters", "Number of voters in the Raft configuration, as this voter sees it."),
		alive:    m.gauge("rpp_cluster_voters_alive", "Number of voters that gossip reports as alive, including this voter."),
		mayFail: m.gauges("rpp_cluster_voters_may_fail",
			"Number of further voters that may fail before the cluster refuses jobs. A voter that is down or cannot serve counts as failed. Only the leader exports it."),

		quarantined: m.gauges("rpp_cluster_quarantined", "Number of devices and of nodes in the quarantine list. Only voters export it.", "kind"),
	}
	for _, l := range liveness {
		g.gossip.WithLabelValues(l)
	}
	return g
}

// SetMembers says how many nodes are alive, suspect, dead or left.
func (m *Metrics) SetMembers(state string, count int) {
	m.members.gossip.WithLabelValues(liveness.of(state)).Set(float64(count))
}

// SetQuarantined says how many devices and how many nodes the quarantine list has.
func (m *Metrics) SetQuarantined(devices, nodes int) {
	m.members.quarantined.WithLabelValues("device").Set(float64(devices))
	m.members.quarantined.WithLabelValues("node").Set(float64(nodes))
}

// SetVoters says how many voters there are, and how many of them are alive.
func (m *Metrics) SetVoters(voters, alive int) {
	m.members.voters.Set(float64(voters))
	m.members.alive.Set(float64(alive))
}

// SetVotersMayFail says how many more voters may fail.
func (m *Metrics) SetVotersMayFail(count int) {
	m.members.mayFail.WithLabelValues().Set(float64(count))
}

// SetCoverage says which share of the nodes holds a family's keys.
func (m *Metrics) SetCoverage(family string, ratio float64) {
	m.members.coverage.WithLabelValues(families.of(family)).Set(ratio)
}

// LeadsNot takes back what only a leader knows: what it said last must not stand for good.
func (m *Metrics) LeadsNot() {
	m.members.coverage.Reset()
	m.members.mayFail.Reset()
	m.attempts.forgetTimes()
	m.SetRunning(0, 0, 0)
	m.SetWaitingWork(0)
	m.SetBusyWorkers(0)
	m.SetNeededWorkers(0)
	m.SetUnserved(0)
	m.SetAttached(0, 0)
	m.SetSessions(0)
	for _, c := range classes {
		m.SetWaiting(c, 0)
	}
}

// disk is what the store holds.
type disk struct{ free, total, reserve, artifacts prometheus.Gauge }

func (m *Metrics) newDisk() disk {
	return disk{
		free:      m.gauge("rpp_cluster_disk_free_bytes", "Free space on the disk of the data directory."),
		total:     m.gauge("rpp_cluster_disk_total_bytes", "Size of the disk that the data directory is on."),
		reserve:   m.gauge("rpp_cluster_disk_reserve_bytes", "Free disk space below which new jobs are refused."),
		artifacts: m.gauge("rpp_cluster_artifact_bytes", "Total size of the stored artifacts."),
	}
}

// SetDisk says how much space is left and how much artifacts take.
func (m *Metrics) SetDisk(freeBytes, artifactBytes uint64) {
	m.disk.free.Set(float64(freeBytes))
	m.disk.artifacts.Set(float64(artifactBytes))
}

// SetReserve says how large the disk is, and how much of it is kept free.
func (m *Metrics) SetReserve(totalBytes, reserveBytes uint64) {
	m.disk.total.Set(float64(totalBytes))
	m.disk.reserve.Set(float64(reserveBytes))
}

// SetCertificateEnd says when a certificate of this node ends: its own (node), that of the
// issuer below the root that it hangs on (issuer), or the root's (root).
func (m *Metrics) SetCertificateEnd(which string, end time.Time) {
	m.certificates.WithLabelValues(certificates.of(which)).Set(float64(end.Unix()))
}

// request is what the API was asked.
type request struct {
	total   *prometheus.CounterVec
	latency *prometheus.HistogramVec
	bodies  prometheus.Gauge
}

func (m *Metrics) newRequest() request {
	return request{
		total:   m.counters("rpp_api_requests_total", "Number of requests, by route and result: ok or an error code. Only the leader counts a request that a voter has forwarded to it.", "route", "code"),
		latency: m.histograms("rpp_api_request_latency_ms", "Request duration in milliseconds. A stream is measured until it ends.", longMillis, "route"),
		bodies:  m.gauge("rpp_api_body_bytes", "Bytes of request bodies held in memory."),
	}
}

// Requested counts a request that ended.
func (m *Metrics) Requested(route, code string, took time.Duration) {
	r := m.routes.of(route)
	m.request.total.WithLabelValues(r, m.outcomes.of(code)).Inc()
	m.request.latency.WithLabelValues(r).Observe(millis(took))
}

// SetBodies says how many bytes of request bodies are held in memory.
func (m *Metrics) SetBodies(bytes int64) { m.request.bodies.Set(float64(bytes)) }
