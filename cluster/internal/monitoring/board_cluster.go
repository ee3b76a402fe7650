package monitoring

var healthLevels = []string{"healthy", "degraded", "unhealthy"}

func clusterBoard() Board {
	return Board{
		File: "cluster", Title: "RPP: cluster",
		Description: "Cluster membership, queued work and resource usage.",
		Figures: []Panel{
			{Title: "Health", Unit: "none", Levels: healthLevels, Limit: 1, Empty: "no leader", Queries: figure("max(rpp_cluster_health" + ofLeader + ")")},
			{Title: "Voters alive", Unit: counted("voters"), Queries: figure("min(rpp_cluster_voters_alive > 0)")},
			{Title: "Workers connected", Unit: counted("workers"), Queries: figure("max(rpp_cluster_worker_sessions)")},
			{Title: "Running jobs", Unit: counted("jobs"), Queries: figure("max(rpp_cluster_running_jobs)")},
			{Title: "Oldest unserved job", Unit: "s", Limit: jobWaitLimit.Seconds(), Queries: figure(oldestUnserved),
				Description: "The oldest job without a proof. The jobs of a tenant's own circuits do not count while a device works for that tenant."},
			{Title: "Nodes that cannot be scraped", Unit: counted("nodes"), Limit: 1, Queries: figure(`count(up{job="` + Job + `"}) - sum(up{job="` + Job + `"})`)},
		},
		Rows: []Row{jobsRow(), nodesRow(), machinesRow(), tenantsRow()},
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
			series(withClassNames("max by (class) (rpp_cluster_queue_jobs)"), "waiting: {{class}}"), series("max(rpp_cluster_running_jobs)", "on a device")}},
		{Title: "Age of the oldest job without a proof", Unit: "s", Description: "It includes long proofs that are running.", Empty: noJob,
			Queries: lines("max(rpp_cluster_oldest_unproven_seconds)", "oldest job")},
		{Title: "Queue wait, p95", Unit: "s", Logarithmic: true, Empty: noJob,
			Queries: lines(withClassNames(quantile("0.95", "rpp_cluster_queue_wait_seconds", "", interval, "class")), "{{class}}")},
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

func nodesRow() Row {
	return Row{"Nodes", []Panel{
		{Title: "Problems", Unit: "none", Levels: healthLevels, Limit: 2, Description: "By cause, as the leader sees it. 'rpp-node status' shows the remedies.", Empty: "No problem",
			Queries: lines(atLeader("rpp_cluster_problem", "cause"), "{{cause}}")},
		{Title: "Workers", Unit: counted("workers"), Description: "The needed workers include the largest group that a waiting job needs.", Empty: "No worker", Queries: []Query{
			series("max(rpp_cluster_worker_sessions)", "connected"), series("max(rpp_cluster_busy_workers)", "busy"), series("max(rpp_cluster_needed_workers)", "needed")}},
		{Title: "Nodes", Unit: counted("nodes"), Description: "By the liveness that the leader knows through gossip.", Empty: "No leader",
			Queries: lines(atLeader("rpp_cluster_gossip_members", "liveness"), "{{liveness}}")},
		{Title: "Raft term", Unit: "none", Description: "The term increases with each election.", Queries: lines("max(rpp_cluster_raft_term)", "term")},
		{Title: "Raft log", Unit: counted("entries"), Description: "The last entry that each voter has applied. A voter whose line is lower has a backlog.",
			Queries: lines("rpp_cluster_raft_applied_index", "{{instance}}")},
		{Title: "Nodes that store all keys", Unit: "percentunit", Description: "For the built-in families.", Empty: "No built-in family is in use",
			Queries: []Query{{"min by (proof) (rpp_cluster_key_coverage_ratio)", "{{proof}}"}}},
		{Title: "Device crashes", Unit: eachMinute("crashes"), Empty: "No crash", Queries: lines(perMinute("rpp_cluster_device_crashes_total", "reason"), "{{reason}}")},
		{Title: "Quarantined devices and nodes", Unit: counted("in quarantine"), Limit: 1, Empty: "None is in quarantine",
			Queries: lines(atLeader("rpp_cluster_quarantined", "kind"), "{{kind}}")},
		{Title: "Time until certificates expire", Unit: "s", Logarithmic: true,
			Queries: lines("min by (certificate) (rpp_cluster_certificate_end_seconds - time())", "{{certificate}}")},
	}}
}

// machinesRow shows only the eight worst nodes at each moment, so that a large fleet stays readable.
func machinesRow() Row {
	return Row{"Machines", []Panel{
		{Title: "CPU use", Unit: counted("cores"), Description: "The role device is the provers. The other roles are the nodes' own processes.",
			Queries: lines("sum by (role) ("+growth("rpp_cluster_cpu_seconds_total")+")", "{{role}}")},
		{Title: "Load of the busiest machines", Unit: counted("per core"), Limit: 2, Description: "The load average. Above 1, processes wait for a core.", Empty: "No load",
			Queries: lines("topk(8, rpp_cluster_machine_load_ratio)", "{{instance}}")},
		{Title: "Disk space above the reserve", Unit: "bytes", Description: "The eight nodes with the least. At 0, a node refuses new jobs.",
			Queries: []Query{{"bottomk(8, clamp_min(rpp_cluster_disk_free_bytes - rpp_cluster_disk_reserve_bytes, 0))", "{{instance}}"}}},
		{Title: "Stored artifacts", Unit: "bytes", Description: "The eight nodes with the most.", Empty: "No artifact",
			Queries: lines("topk(8, rpp_cluster_artifact_bytes)", "{{instance}}")},
		{Title: "GPU utilisation", Unit: "percentunit", Empty: "No GPU has worked", Queries: lines("rpp_cluster_gpu_utilisation_ratio", "{{instance}}, GPU {{gpu}}")},
		{Title: "GPUs set aside", Unit: counted("GPUs"), Limit: 1, Description: "A GPU that fails is set aside, and the CPU proves its jobs.", Empty: "No GPU has failed",
			Queries: lines("sum by (instance) (rpp_cluster_gpu_set_aside)", "{{instance}}")},
		{Title: "Proofs that a GPU did not finish", Unit: eachMinute("proofs"), Empty: "No GPU has failed",
			Queries: lines(perMinute("rpp_cluster_gpu_fallbacks_total", "instance"), "{{instance}}")},
	}}
}

func tenantsRow() Row {
	const idle = "No job in this period"
	byTenant := func(expr string) []Query { return lines(atLeader(expr, "tenant"), "{{tenant}}") }
	return Row{"Tenants", []Panel{
		{Title: "Devices in use by tenant", Unit: counted("devices"), Description: "Device time per second, including attempts that gave no proof.", Empty: idle,
			Queries: byTenant(growth("rpp_tenant_device_seconds_total"))},
		{Title: "Jobs accepted by tenant", Unit: eachMinute("jobs"), Empty: idle, Queries: byTenant("60 * " + growth("rpp_tenant_jobs_total"))},
		{Title: "Unfinished jobs by tenant", Unit: counted("jobs"), Empty: idle, Queries: byTenant("rpp_tenant_unfinished_jobs")},
		{Title: "Witness and proof bytes by tenant", Unit: "binBps", Description: "The witnesses of accepted jobs, and the released proofs.", Empty: idle,
			Queries: byTenant(growth("rpp_tenant_witness_bytes_total") + " + " + growth("rpp_tenant_proof_bytes_total"))},
		{Title: "Stored bytes by tenant", Unit: "bytes", Description: "Space that is used or reserved on the leader.", Empty: "Nothing is stored",
			Queries: byTenant("rpp_tenant_stored_bytes")},
		{Title: "Use of the storage limit by tenant", Unit: "percentunit", Limit: 1, Description: "At 100 %, the tenant's new work is refused.", Empty: "No tenant with a limit stores data",
			Queries: byTenant("rpp_tenant_stored_bytes / (rpp_tenant_stored_limit_bytes > 0)")},
	}}
}
