package monitoring

import "fmt"

// The times that Grafana chooses: the distance of a graph's points, a window of a few points, and the whole period that is shown.
const step, interval, period = "$__interval", "$__rate_interval", "$__range"

// chosenNodes selects the nodes of the cluster that the reader has chosen.
const chosenNodes = NodeInfo + `{cluster="$cluster"}`

// inCluster keeps the series of the chosen cluster.
func inCluster(expr string) string { return "(" + expr + ") and on (job, instance) " + chosenNodes }

// across aggregates the series of the chosen cluster, by some labels.
func across(aggregation, expr, by string) string {
	return fmt.Sprintf("%s by (%s) (%s)", aggregation, by, inCluster(expr))
}

// highest is the greatest value in the chosen cluster. It suits the figures that only the leader exports above zero.
func highest(expr string) string { return "max(" + inCluster(expr) + ")" }

// byNode adds up the series of each node of the chosen cluster, by labels that include node_name.
func byNode(expr, by string) string {
	return fmt.Sprintf("sum by (%s) (%s)", by, joinLabels(expr, "node_name", chosenNodes))
}

// atLeader selects the leader's copy of figures that every voter exports. A voter that returns after an outage would
// otherwise show the work of that time again.
func atLeader(expr, by string) string { return across("max", "("+expr+")"+ofLeader, by) }

// atLeaderOrVoters is like atLeader, but takes the highest value of any voter while the cluster has no leader.
func atLeaderOrVoters(metric, by string) string {
	return atLeader(metric, by) + " or " + across("max", metric, by) + " unless on () " + highest("rpp_cluster_raft_leader == 1")
}

// growth is what a counter grows by in a second. Its series must be exported as zero before their first event.
func growth(counter string) string { return "rate(" + counter + "[" + interval + "])" }

// growthFromZero is growth for a counter whose series begin with their first events, which rate alone would miss. A series
// counts as new only if the marker shows that the node would have exported it at the start of the window.
func growthFromZero(counter, marker string) string {
	const target = "(job, instance, cluster)"
	seconds := fmt.Sprintf("(time() - max by %s (timestamp(%s offset %s)))", target, marker, interval)
	return fmt.Sprintf("((%[1]s unless %[1]s offset %[2]s) / on %[3]s group_left () %[4]s or %[5]s)", counter, interval, target, seconds, growth(counter))
}

// eventRate is growthFromZero for the events that a node counts itself.
func eventRate(counter string) string { return growthFromZero(counter, "rpp_build_info") }

// tenantRate is growthFromZero for the totals that a voter reads from the replicated state.
func tenantRate(counter string) string {
	return growthFromZero(counter, `rpp_cluster_jobs_total{state="accepted"}`)
}

// perMinute adds up the events that each node counts for itself, by some labels.
func perMinute(counter, by string) string { return "60 * " + across("sum", eventRate(counter), by) }

// quantileBy is a quantile of a histogram of the chosen cluster over a window, for each value of a label. It includes
// the nodes that have gone during the window.
func quantileBy(q, histogram, selector, window, by string) string {
	return fmt.Sprintf("histogram_quantile(%s, sum by (le, %s) (%s and on (job, instance) last_over_time(%s[%s])))",
		q, by, bucketRates(histogram, selector, window), chosenNodes, window)
}

// figure is a value that is also shown when it is zero.
func figure(expr string) []Query { return []Query{{Expr: expr}} }

// series is a query that leaves out the lines that are zero for the whole period. The other lines return to zero.
func series(expr, legend string) Query {
	return Query{fmt.Sprintf("(%[1]s) and (max_over_time((%[1]s)[%s:%s] @ end()) > 0)", expr, period, step), legend}
}

func lines(expr, legend string) []Query { return []Query{series(expr, legend)} }

// measurement is a query for a quantile or a ratio of events, which is not a number while no event occurs.
func measurement(expr, legend string) Query { return Query{"(" + expr + ") >= 0", legend} }
