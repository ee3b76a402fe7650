package monitoring

import "time"

// ofLeader keeps the series of the leader. A voter that is cut off has its own, darker view, and
// RppNoLeader covers the time without a leader.
const ofLeader = " and on (job, instance, cluster) rpp_cluster_raft_leader == 1"

// healthAlerts follow the assessment that 'rpp-node status --verbose' shows.
func healthAlerts(p Pace) []Alert {
	const details = " 'rpp-node status --verbose' shows the details and the remedy."
	return []Alert{
		{
			Name: "RppClusterUnhealthy", Severity: Critical, For: time.Minute, Section: "the-cluster-refuses-jobs",
			Expr:        byCluster("max", "rpp_cluster_problem == 2"+ofLeader, "cause"),
			Summary:     "the cluster refuses every job: {{ $labels.cause }}",
			Description: "No valid job is accepted." + details,
		},
		{
			// Frozen families and refusals have alerts of their own.
			Name: "RppClusterDegraded", Severity: Warning, For: 5 * time.Minute, Section: "the-cluster-is-degraded",
			Expr:        byCluster("max", `rpp_cluster_problem{cause!~"family-frozen|refusals"} == 1`+ofLeader, "cause"),
			Summary:     "the cluster is degraded: {{ $labels.cause }}",
			Description: "A part of the cluster does not work." + details,
		},
		{
			Name: "RppFamilyFrozen", Severity: Warning, For: 2 * time.Minute, Section: "the-cluster-refuses-jobs",
			Expr:        byCluster("max", "rpp_cluster_family_frozen == 1"+ofLeader, "proof"),
			Summary:     "the family {{ $labels.proof }} is frozen",
			Description: "The family's jobs are refused until the incident is lifted. 'rpp-node incident list' shows the reason.",
		},
		{
			Name: "RppSubmissionsRefused", Severity: Warning, For: time.Minute, Section: "the-cluster-refuses-jobs",
			Expr:        byCluster("sum", hasCounted("rpp_cluster_submissions_refused_total", p.window(5*time.Minute)), "code"),
			Summary:     "submissions are refused with {{ $labels.code }}",
			Description: "The cluster has refused jobs in the last few minutes, and the tenants were not at fault." + details,
		},
		{
			Name: "RppNodeUnhealthy", Severity: Warning, For: 5 * time.Minute, Section: "the-cluster-is-degraded",
			Expr:        labelled("rpp_cluster_node_health") + " == 2",
			Summary:     nodeName + " is unhealthy",
			Description: "The node is running but cannot serve requests. 'rpp-node validator health' on its machine shows the reason.",
		},
	}
}
