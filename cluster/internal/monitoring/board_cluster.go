package monitoring

var healthLevels = []string{"healthy", "degraded", "unhealthy"}

func clusterBoard() Board {
	return Board{
		File: "cluster", Title: "RPP: cluster",
		Description: "Cluster membership, queued work and resource usage.",
		Figures: []Panel{
			{Title: "Health", Unit: "none", Levels: healthLevels, Limit: 1, Empty: "no leader", Queries: figure(highest("rpp_cluster_health" + ofLeader))},
			votersAlive(),
			{Title: "Workers connected", Unit: counted("workers"), Least: 1, Queries: figure(highest("rpp_cluster_worker_sessions"))},
			{Title: "Running jobs", Unit: counted("jobs"), Queries: figure(highest("rpp_cluster_running_jobs"))},
			{Title: "Oldest unserved job", Unit: "s", Limit: jobWaitLimit.Seconds(), Queries: figure(highest(oldestUnserved)),
				Description: "The oldest job without a proof. The jobs of a tenant's own circuits do not count while a device works for that tenant."},
			{Title: "Nodes that cannot be scraped", Unit: counted("nodes"), Limit: 1, Description: "A worker that has shut down cleanly does not count.",
				Queries: figure("count(" + inCluster(unreachable) + ") or 0 * " + highest("up"))},
		},
		Rows: []Row{jobsRow(), nodesRow(), machinesRow(), tenantsRow()},
	}
}

// votersAlive takes its colour from the share of the voters that are alive, because their number differs between clusters.
func votersAlive() Panel {
	const all, some, minority = "all", "some are down", "no majority"
	alive := "(" + atLeaderOrVoters("rpp_cluster_voters_alive", "") + " or 0 * " + highest("up") + ")"
	voters := highest("rpp_cluster_voters")
	state := func(expr, name string) string { return `label_replace(` + expr + `, "state", "` + name + `", "", "")` }
	expr := state(alive+" >= ("+voters+" > 0)", all) + " or on () " + state(alive+" > "+voters+" / 2", some) + " or on () " + state(alive, minority)
	return Panel{
		Title: "Voters alive", Unit: counted("voters"), Least: 1, Queries: []Query{{expr, "{{state}}"}},
		Colours: map[string]string{some: "orange", minority: "red"},
	}
}

// withClassNames names the priority classes as the commands do.
func withClassNames(expr string) string {
	return `label_replace(` + expr + `, "class", "transaction and own circuits", "class", "transaction")`
}

func jobsRow() Row {
	const noJob = "No job in this period"
	return Row{"Jobs", []Panel{
		{Title: "Jobs", Unit: eachMinute("jobs"), Description: "A job appears once when it is accepted, and once with its outcome.", Empty: noJob,
			Queries: lines("60 * "+atLeader(growth("rpp_cluster_jobs_total"), "state"), "{{state}}")},
		{Title: "Unfinished jobs", Unit: counted("jobs"), Empty: noJob, Queries: []Query{
			series(withClassNames(across("max", "rpp_cluster_queue_jobs", "class")), "waiting: {{class}}"), series(highest("rpp_cluster_running_jobs"), "on a device")}},
		{Title: "Age of the oldest job without a proof", Unit: "s", Description: "It includes long proofs that are running.", Empty: noJob,
			Queries: lines(highest("rpp_cluster_oldest_unproven_seconds"), "oldest job")},
		{Title: "Queue wait, p95", Unit: "s", Logarithmic: true, Measurements: true, Empty: noJob,
			Queries: []Query{measurement(withClassNames(quantileBy("0.95", "rpp_cluster_queue_wait_seconds", "", interval, "class")), "{{class}}")}},
		{Title: "Scheduler decisions", Unit: eachMinute("decisions"), Empty: noJob, Queries: lines(perMinute("rpp_cluster_lease_events_total", "event"), "{{event}}")},
		{Title: "Submissions refused", Unit: eachMinute("submissions"), Description: "By error code. The tenants' own mistakes are not counted.", Empty: "None was refused",
			Queries: lines(perMinute("rpp_cluster_submissions_refused_total", "code"), "{{code}}")},
		{Title: "Voter receipts", Unit: eachMinute("answers"), Empty: noJob, Description: "The answers of the voters. The release of one proof needs a receipt from a majority of them.",
			Queries: lines(perMinute("rpp_cluster_receipts_total", "outcome"), "{{outcome}}")},
		{Title: "Aggregations", Unit: counted("aggregations"), Description: "By state. A finished aggregation is counted until it expires.", Empty: "No aggregation",
			Queries: lines(atLeader("rpp_cluster_aggregations", "state"), "{{state}}")},
		{Title: "API requests", Unit: eachMinute("requests"), Description: "The calls of clients, by result. Calls between nodes are left out.", Empty: "No request",
			Queries: lines(perMinute(`rpp_api_requests_total{route=~"/rpp.v1..*"}`, "code"), "{{code}}")},
	}}
}

// nodeLines has a line for each node.
func nodeLines(expr string) []Query { return lines(byNode(expr, "node_name"), "{{node_name}}") }

// highestNodes has lines for the eight nodes with the highest values at each moment.
func highestNodes(metric string) []Query {
	return lines("topk(8, "+byNode(metric, "node_name")+")", "{{node_name}}")
}

func nodesRow() Row {
	crashes := preferLeader(
		perMinute(provingFailures.ofLeader+`{reason=~"crashed|out-of-memory|time-limit"}`, "reason"), perMinute("rpp_cluster_device_crashes_total", "reason"))
	return Row{"Nodes", []Panel{
		{Title: "Problems", Unit: "none", Levels: healthLevels, Limit: 2, Description: "By cause, as the leader sees it, or the voters if there is none. 'rpp-node status' shows the remedies.", Empty: "No problem",
			Queries: lines(atLeaderOrVoters("rpp_cluster_problem", "cause"), "{{cause}}")},
		{Title: "Workers", Unit: counted("workers"), Description: "The needed workers include the largest group that a waiting job needs.", Empty: "No worker", Queries: []Query{
			series(highest("rpp_cluster_worker_sessions"), "connected"), series(highest("rpp_cluster_busy_workers"), "busy"), series(highest("rpp_cluster_needed_workers"), "needed")}},
		{Title: "Nodes", Unit: counted("nodes"), Description: "By the liveness that the leader knows through gossip.", Empty: "No leader",
			Queries: lines(atLeader("rpp_cluster_gossip_members", "liveness"), "{{liveness}}")},
		{Title: "Raft term", Unit: "none", Description: "The term increases with each election.", Queries: lines(highest("rpp_cluster_raft_term"), "term")},
		{Title: "Raft log", Unit: counted("entries"), Description: "The last entry that each voter has applied. A voter whose line is lower has a backlog.",
			Queries: nodeLines("rpp_cluster_raft_applied_index")},
		{Title: "Nodes that store all keys", Unit: "percentunit", Description: "For the built-in families.", Empty: "No built-in family is in use",
			Queries: []Query{{across("min", "rpp_cluster_key_coverage_ratio", "proof"), "{{proof}}"}}},
		{Title: "Device crashes", Unit: eachMinute("crashes"), Empty: "No crash", Queries: lines(crashes, "{{reason}}")},
		{Title: "Quarantined devices and nodes", Unit: counted("in quarantine"), Limit: 1, Empty: "None is in quarantine",
			Queries: lines(atLeader("rpp_cluster_quarantined", "kind"), "{{kind}}")},
		{Title: "Time until certificates expire", Unit: "s", Logarithmic: true,
			Queries: lines(across("min", "rpp_cluster_certificate_end_seconds - time()", "certificate"), "{{certificate}}")},
	}}
}

// machinesRow shows only the eight worst nodes at each moment, so that a large fleet stays readable.
func machinesRow() Row {
	return Row{"Machines", []Panel{
		{Title: "CPU use", Unit: counted("cores"), Description: "The role device is the provers. The other roles are the nodes' own processes.",
			Queries: lines(across("sum", growth("rpp_cluster_cpu_seconds_total"), "role"), "{{role}}")},
		{Title: "Load of the busiest machines", Unit: counted("per core"), Limit: 2, Description: "The load average. Above 1, processes wait for a core.", Empty: "No load",
			Queries: highestNodes("rpp_cluster_machine_load_ratio")},
		{Title: "Disk space above the reserve", Unit: "bytes", Description: "The eight nodes with the least. At 0, a node refuses new jobs.",
			Queries: []Query{{"bottomk(8, " + byNode("clamp_min(rpp_cluster_disk_free_bytes - rpp_cluster_disk_reserve_bytes, 0)", "node_name") + ")", "{{node_name}}"}}},
		{Title: "Stored artifacts", Unit: "bytes", Description: "The eight nodes with the most.", Empty: "No artifact",
			Queries: highestNodes("rpp_cluster_artifact_bytes")},
		{Title: "GPU utilisation", Unit: "percentunit", Empty: "No GPU has worked",
			Queries: lines(byNode("rpp_cluster_gpu_utilisation_ratio", "node_name, gpu"), "{{node_name}}, GPU {{gpu}}")},
		{Title: "GPUs set aside", Unit: counted("GPUs"), Limit: 1, Description: "A GPU that fails is set aside, and the CPU proves its jobs.", Empty: "No GPU has failed",
			Queries: nodeLines("rpp_cluster_gpu_set_aside")},
		{Title: "Proofs that a GPU did not finish", Unit: eachMinute("proofs"), Empty: "No GPU has failed",
			Queries: nodeLines("60 * " + eventRate("rpp_cluster_gpu_fallbacks_total"))},
	}}
}

func tenantsRow() Row {
	const idle = "No job in this period"
	byTenant := func(expr string) []Query { return lines(atLeader(expr, "tenant"), "{{tenant}}") }
	return Row{"Tenants", []Panel{
		{Title: "Devices in use by tenant", Unit: counted("devices"), Description: "Device time per second, including attempts that gave no proof.", Empty: idle,
			Queries: byTenant(tenantRate("rpp_tenant_device_seconds_total"))},
		{Title: "Jobs accepted by tenant", Unit: eachMinute("jobs"), Empty: idle, Queries: byTenant("60 * " + tenantRate("rpp_tenant_jobs_total"))},
		{Title: "Unfinished jobs by tenant", Unit: counted("jobs"), Empty: idle, Queries: byTenant("rpp_tenant_unfinished_jobs")},
		{Title: "Witness and proof bytes by tenant", Unit: "binBps", Description: "The witnesses of accepted jobs, and the released proofs.", Empty: idle,
			Queries: byTenant(tenantRate("rpp_tenant_witness_bytes_total") + " + " + tenantRate("rpp_tenant_proof_bytes_total"))},
		{Title: "Stored bytes by tenant", Unit: "bytes", Description: "Space that is used or reserved on the leader.", Empty: "Nothing is stored",
			Queries: byTenant("rpp_tenant_stored_bytes")},
		{Title: "Use of the storage limit by tenant", Unit: "percentunit", Limit: 1, Description: "At 100 %, the tenant's new work is refused.", Empty: "No tenant with a limit stores data",
			Queries: byTenant("rpp_tenant_stored_bytes / (rpp_tenant_stored_limit_bytes > 0)")},
	}}
}
