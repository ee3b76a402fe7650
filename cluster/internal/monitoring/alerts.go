package monitoring

import (
	"fmt"
	"slices"
	"time"
)

// Severities: a critical alert wakes somebody, a warning waits for the morning.
const (
	Critical = "critical"
	Warning  = "warning"
)

// Job is the name under which Prometheus scrapes the nodes.
const Job = "rpp"

// Alert is a rule of Prometheus.
type Alert struct {
	Name string
	// Expr has something to say while things are not as they should be.
	Expr string
	// For is how long that has to last.
	For      time.Duration
	Severity string
	Summary  string
	// Description may use Prometheus' templates.
	Description string
	// Section of docs/runbook.md, by the anchor of its title.
	Section string
}

// Pace is how many times shorter all windows and waits are than on a cluster in service, where it is 1.
type Pace int

func (p Pace) of(d time.Duration) time.Duration { return d / time.Duration(p) }

// window is a time in PromQL.
func (p Pace) window(d time.Duration) string { return promDuration(p.of(d)) }

// Alerts are all alerts.
func Alerts(p Pace) []Alert {
	list := slices.Concat(proofAlerts(p), clusterAlerts(), healthAlerts(p), deviceAlerts(p))
	for i := range list {
		list[i].For = p.of(list[i].For)
	}
	return list
}

// nodeName names the node of an alert in its texts.
const nodeName = "{{ or $labels.node_name $labels.instance }}"

// hasCounted selects the series of a counter that have grown within a window. The second part catches a counter that
// had counted before it was first scraped.
func hasCounted(counter, window string) string {
	return fmt.Sprintf("increase(%[1]s[%[2]s]) > 0 or (%[1]s > 0 unless %[1]s offset %[2]s)", counter, window)
}

// oldestUnserved is the age of the oldest job that is not meant to queue.
const oldestUnserved = "rpp_cluster_oldest_unserved_seconds"

// jobWaitLimit is the age from which such a job raises an alert.
const jobWaitLimit = 5 * time.Minute

// proofAlerts are those of prover and verifier.
func proofAlerts(p Pace) []Alert {
	recently := p.window(15 * time.Minute)
	p95 := func(histogram string) string {
		rates := bucketRates(histogram, `{proof!="registered"}`, p.window(5*time.Minute))
		return "histogram_quantile(0.95, " + byCluster("sum", rates, "le", "proof") + ")"
	}
	return []Alert{
		{
			Name: "RppProvingSlow", Severity: Warning, For: 2 * time.Minute, Section: "latency-spike",
			Expr:        preferLeader(p95(provingTime.ofLeader), p95(provingTime.ofWorkers)) + " > 5500",
			Summary:     "{{ $labels.proof }} proofs are slow",
			Description: "The 95th percentile of the proving time of {{ $labels.proof }} proofs is {{ $value | humanize }} ms. The limit is 5500 ms.",
		},
		{
			Name: "RppTamperedProofAccepted", Severity: Critical, Section: "tamper-acceptance",
			Expr:        labelled(hasCounted("rpp_runtime_proof_generation_tamper_unexpected_total", recently)),
			Summary:     "a tampered proof was accepted",
			Description: nodeName + " has accepted a tampered proof. Do not rely on any proof from that period until the cause is known.",
		},
		{
			Name: "RppVerifiersDisagree", Severity: Critical, Section: "the-verifiers-disagree",
			Expr:        labelled(hasCounted("rpp_cluster_verifier_disagreements_total", recently)),
			Summary:     "an aggregation refused a released proof",
			Description: "A node of an aggregation refused a proof that the voters had verified. The log of " + nodeName + " names the job.",
		},
		{
			Name: "RppProverFailing", Severity: Critical, For: 2 * time.Minute, Section: "prover-failures",
			Expr:        provingFails + " == 1",
			Summary:     "proving is failing",
			Description: "The most recent proving attempt in the cluster failed, and no proof has succeeded since.",
		},
		{
			Name: "RppJobsWait", Severity: Warning, For: time.Minute, Section: "jobs-wait",
			Expr:        fmt.Sprintf("%s > %g", byCluster("max", oldestUnserved), p.of(jobWaitLimit).Seconds()),
			Summary:     "a job has waited too long for its proof",
			Description: "The oldest accepted job without a proof is {{ $value | humanizeDuration }} old.",
		},
	}
}

// clusterAlerts are those of nodes, keys, certificates and backups.
func clusterAlerts() []Alert {
	return []Alert{
		{
			Name: "RppNodeUnreachable", Severity: Warning, For: 2 * time.Minute, Section: "a-node-is-unreachable",
			Expr:        labelled(unreachable),
			Summary:     nodeName + " cannot be scraped",
			Description: nodeName + " is down, or does not accept the client certificate of Prometheus. No other alert can report on this node.",
		},
		{
			Name: "RppQuorumAtRisk", Severity: Critical, For: 2 * time.Minute, Section: "voters-are-missing",
			Expr:        byCluster("min", "rpp_cluster_voters_alive < rpp_cluster_voters and rpp_cluster_voters_alive <= floor(rpp_cluster_voters / 2) + 1"),
			Summary:     "the cluster stops if one more voter fails",
			Description: "Some voters are down, and only {{ $value }} are alive. If another voter fails, no job is accepted or released.",
		},
		{
			Name: "RppNoLeader", Severity: Critical, For: time.Minute, Section: "voters-are-missing",
			Expr:        lacksLeader(),
			Summary:     "the cluster has no leader",
			Description: "No job is accepted or released until a majority of the voters is running and has elected a leader.",
		},
		{
			Name: "RppTooFewWorkers", Severity: Warning, For: 10 * time.Minute, Section: "a-job-needs-more-workers",
			Expr:        byCluster("max", "rpp_cluster_needed_workers - rpp_cluster_busy_workers") + "\n> " + byCluster("max", "rpp_cluster_worker_sessions"),
			Summary:     "a job needs more workers than the cluster has",
			Description: "A job needs {{ $value }} workers, but fewer are connected. Add workers, or raise the autoscaler's maximum.",
		},
		{
			Name: "RppKeysMissing", Severity: Warning, For: 5 * time.Minute, Section: "keys-are-missing",
			Expr:    byCluster("min", "rpp_cluster_key_coverage_ratio", "proof") + " < 1",
			Summary: "some nodes lack the keys of {{ $labels.proof }}",
			Description: "The key coverage of {{ $labels.proof }} is {{ $value | humanizePercentage }}. The first proof takes " +
				"longer on a node that lacks the keys.",
		},
		{
			Name: "RppFilesLost", Severity: Critical, For: 2 * time.Minute, Section: "files-are-lost",
			Expr:        byCluster("max", "rpp_cluster_files_lost") + " > 0",
			Summary:     "the cluster has lost files",
			Description: "No voter has {{ $value }} of the proofs, witnesses and circuits that the cluster lists.",
		},
		{
			Name: "RppDiskFilling", Severity: Warning, For: 5 * time.Minute, Section: "a-disk-fills",
			Expr:        labelled("rpp_cluster_disk_free_bytes < 1.5 * rpp_cluster_disk_reserve_bytes"),
			Summary:     "the disk of " + nodeName + " is filling up",
			Description: "{{ $value | humanize1024 }}B are free. When the free space falls below the node's reserve, no job is accepted.",
		},
		{
			// A node's certificate lasts a day and is renewed with eight hours left. What is
			// below the root, and the root, only a person can renew.
			Name: "RppCertificateEnding", Severity: Warning, For: 5 * time.Minute, Section: "a-certificate-ends",
			Expr: multiline(
				labelled(`rpp_cluster_certificate_end_seconds{certificate="node"}`)+" - time() < 4 * 3600",
				"or",
				labelled(`rpp_cluster_certificate_end_seconds{certificate=~"issuer|root"}`)+" - time() < 60 * 86400",
			),
			Summary:     "the {{ $labels.certificate }} certificate of " + nodeName + " expires soon",
			Description: "The certificate expires in {{ $value | humanizeDuration }} and has not been renewed.",
		},
		{
			// The daily timer may start an hour late, and a large backup takes time.
			Name: "RppBackupOverdue", Severity: Warning, For: 5 * time.Minute, Section: "a-backup-is-overdue",
			Expr:        byCluster("min", `rpp_cluster_backup_age_seconds{contents="proofs"}`) + " > 30 * 3600",
			Summary:     "the daily backup is overdue",
			Description: "The cluster has had no complete backup for {{ $value | humanizeDuration }}.",
		},
		{
			// A burst of jobs can reach the limit before it shows in the average rate, on which "expected" rests.
			Name: "RppRetentionLimited", Severity: Warning, For: 5 * time.Minute, Section: "proofs-will-be-deleted-early",
			Expr: multiline(
				byCluster("max", `rpp_cluster_retention_seconds{kind="expected"}`),
				"< "+byCluster("min", `rpp_cluster_retention_seconds{kind="applied"}`),
				"or",
				byCluster("max", "rpp_cluster_finished_jobs_fraction")+" >= 0.8",
				"or",
				byCluster("max", `rpp_cluster_retention_seconds{kind="wanted"}`)+" > 366 * 86400",
			),
			Summary:     "proofs will be deleted early",
			Description: "The cluster cannot keep proofs for as long as store.keep_proofs says. 'rpp-node status' shows the reason.",
		},
	}
}
