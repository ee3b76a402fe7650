package monitoring

import "strings"

// The series that the recording rules write. No metric but two names its cluster, so every alert and panel finds the
// cluster of a series by its target: the labels job and instance.
const (
	// NodeInfo is 1 for each target, and has the labels cluster and node_name.
	NodeInfo = "rpp:node:info"
	// stoppedNode is the part of NodeInfo for workers that have been down since a clean shutdown.
	stoppedNode = "rpp:node:stopped"
	// ambiguousTarget is 1 for each pair of job and instance that has several values of the target label cluster.
	ambiguousTarget = "rpp:node:ambiguous"
	// namedCluster is 1 for each cluster with a target that should be running.
	namedCluster = "rpp:cluster:named"
	// noTargets is 1 while Prometheus knows no node at all.
	noTargets = "rpp:node:none"
	// provingFails is 1 for each cluster whose latest proving attempt has failed, and 0 if that attempt has succeeded.
	provingFails = "rpp:cluster:proving_fails"
)

// record is a recording rule.
type record struct{ name, comment, expr string }

// records are evaluated in this order, before the alerts. A rule that reads its own series remembers a node while it is down.
func records() []record {
	latest := func(result string) string {
		return preferLeader(byCluster("max", "rpp_cluster_proof_last_"+result+"_ms"), byCluster("max", "rpp_runtime_proof_generation_last_"+result+"_ms"))
	}
	return []record{
		{"rpp:node:target", "The targets that are nodes.", multiline(
			`group by (job, instance, cluster) (`,
			`  up{job="`+Job+`"} or up and on (job, instance) (rpp_build_info or rpp:node:target)`,
			`)`,
		)},
		{ambiguousTarget, "The targets that only their label cluster tells apart, such as pods of one name in two clusters.",
			`count by (job, instance) (rpp:node:target) > 1`},
		{"rpp:node:named", "The nodes whose names are known, from the node itself or from a voter that lists its address.", multiline(
			`group by (job, instance, cluster, node_name) (`,
			`  rpp_node_info`,
			`  or on (job, instance) (rpp:node:named and on (job, instance) up == 0)`,
			`  or on (job, instance) bottomk by (job, instance) (1,`,
			`    label_replace(min without (instance) (rpp_cluster_node_stopped), "instance", "$1", "address", "(.+)")`,
			`    and on (job, instance) up`,
			`  )`,
			`)`,
		)},
		{"rpp:job:cluster", "The only named cluster of a scrape job, unless each of its nodes is known to be another target.", multiline(
			`group by (job, cluster) (rpp:node:named)`,
			`and on (job) count by (job) (group by (job, cluster) (rpp:node:named)) == 1`,
			`unless on (cluster) (`,
			`  rpp_cluster_node_stopped unless on (cluster) (rpp_cluster_node_stopped unless on (cluster, node_name) rpp:node:named)`,
			`)`,
		)},
		{"rpp:node:seen", "A node without a name takes the cluster of its target's label, the cluster of its job, or the name of its job.", multiline(
			`time() * (`,
			`  rpp:node:named`,
			`  or on (job, instance) label_replace(`,
			`    rpp:node:target{cluster!=""}`,
			`    or on (job, instance) rpp:node:target{cluster=""} * on (job) group_left (cluster) rpp:job:cluster`,
			`    or on (job, instance) label_replace(rpp:node:target{cluster=""}, "cluster", "$1", "job", "(.+)"),`,
			`    "node_name", "$1", "instance", "(.+)"`,
			`  )`,
			`)`,
		)},
		{NodeInfo, "A target that has gone stays until it has left the windows of all alerts.",
			`group by (job, instance, cluster, node_name) (topk by (job, instance) (1, last_over_time(rpp:node:seen[20m])))`},
		{stoppedNode, "The workers that have been down since a clean shutdown.", multiline(
			NodeInfo+` and on (job, instance) up == 0`,
			`and on (cluster, node_name) (`,
			`  rpp_cluster_node_stopped == 1`,
			`  or `+stoppedNode+` unless on (cluster, node_name) rpp_cluster_node_stopped == 0`,
			`)`,
		)},
		{namedCluster, "The clusters with a target that should be running.",
			`group by (cluster) (rpp:node:named unless on (job, instance) ` + stoppedNode + `)`},
		{noTargets, "Service discovery lists no node, for example because every pod is pending.",
			`absent(rpp:node:target or rpp_cluster_raft_leader)`},
		{provingFails, "A new leader knows no attempt yet, so the previous result stands until a worker reports the next one.", multiline(
			`(`+latest("error")+` > 0) > bool `+latest("success"),
			`or 0 * (`+latest("success")+` > 0)`,
			`or `+provingFails+` and on (cluster) `+NodeInfo,
		)},
	}
}

func multiline(lines ...string) string { return strings.Join(lines, "\n") }

// joinLabels adds labels of NodeInfo to the series of an expression. For five minutes after a restart of Prometheus, a
// target can have both its former and its present series of NodeInfo, and a join with both would fail.
func joinLabels(expr, labels, info string) string {
	return "(" + expr + ") * on (job, instance) group_left (" + labels + ") topk by (job, instance) (1, " + info + ")"
}

// labelled adds the labels cluster and node_name for an alert. A series keeps its own labels if it has no target, as after
// federation, or if its target is ambiguous, for which the join would fail.
func labelled(expr string) string {
	const info = NodeInfo + " unless on (job, instance) " + ambiguousTarget
	return "(" + joinLabels(expr, "cluster, node_name", info) + " or on (job, instance) (" + expr + "))"
}

// byCluster aggregates the series of each cluster, by some further labels.
func byCluster(aggregation, expr string, by ...string) string {
	return aggregation + " by (" + strings.Join(append([]string{"cluster"}, by...), ", ") + ") " + labelled(expr)
}

// preferLeader takes what the leader has counted of all workers. Only without those figures does it take what the scraped
// workers have counted, so no proof counts twice. Both expressions must have the same labels.
func preferLeader(ofLeader, ofWorkers string) string {
	return "(" + ofLeader + "\nor " + ofWorkers + ")"
}

// unreachable selects the nodes that cannot be scraped, and have not shut down cleanly.
const unreachable = "up == 0 and on (job, instance) " + NodeInfo + " unless on (job, instance) " + stoppedNode

// hasLeader is 1 for each cluster with a leader, and otherwise 0, also if no node can be scraped, and for a day
// after its targets have vanished. The third part covers the nodes whose names are unknown, because Prometheus has
// started during the outage.
func hasLeader() string {
	return "(" + multiline(
		byCluster("max", "rpp_cluster_raft_leader"),
		"or 0 * last_over_time("+namedCluster+"[1d])",
		"or 0 * "+byCluster("group", "rpp:node:target unless on (job, cluster) up == 1 unless on (job, instance) "+stoppedNode),
	) + ")"
}

// lacksLeader selects the clusters without a leader. If Prometheus has no target and remembers no cluster, the result has
// no labels. The offset gives a new Prometheus time to discover its targets.
func lacksLeader() string {
	return hasLeader() + " < 1\nor 0 * (" + noTargets + " and " + noTargets + " offset 2m) unless on () last_over_time(" + namedCluster + "[1d])"
}
