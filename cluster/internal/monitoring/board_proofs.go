package monitoring

import "fmt"

// chosen selects the families that the reader has chosen.
const chosen = `{proof=~"$proof"}`

// A source names the two metrics that count the same events: on the leader for all workers, and on each worker.
type source struct{ ofLeader, ofWorkers string }

var (
	provingTime     = source{"rpp_cluster_proof_latency_ms", "rpp_runtime_proof_generation_latency_ms"}
	proofSize       = source{"rpp_cluster_proof_bytes", "rpp_runtime_proof_generation_proof_bytes"}
	provingFailures = source{"rpp_cluster_proof_failures_total", "rpp_runtime_proof_generation_failures_total"}
)

// A queryOf applies a query to the metric, or to the two metrics, of some events.
type queryOf func(query func(metric string) string) string

func (s source) query(query func(metric string) string) string {
	return preferLeader(query(s.ofLeader), query(s.ofWorkers))
}

func verificationTime(query func(metric string) string) string {
	return query("rpp_runtime_proof_verification_latency_ms")
}

// quantileOf is a quantile over a window, for each family.
func quantileOf(histogram queryOf, q, window string) string {
	return histogram(func(metric string) string { return quantileBy(q, metric, chosen, window, "proof") })
}

// percentiles are those of a histogram, and the average, for each family.
func percentiles(histogram queryOf) []Query {
	var list []Query
	for _, p := range []string{"50", "95", "99"} {
		list = append(list, measurement(quantileOf(histogram, "0."+p, interval), "{{proof}} p"+p))
	}
	average := histogram(func(metric string) string {
		return across("sum", growth(metric+"_sum"+chosen), "proof") + " / " + across("sum", growth(metric+"_count"+chosen), "proof")
	})
	return append(list, measurement(average, "{{proof}} average"))
}

// p95OfPeriod covers the whole period, because a few minutes may not see the end of any long proof.
func p95OfPeriod(histogram queryOf) []Query {
	return []Query{measurement(quantileOf(histogram, "0.95", period), "{{proof}}")}
}

func proofsBoard() Board {
	prove, verify, size := provingTime.query, verificationTime, proofSize.query
	const (
		ofDevices = `{cache="circuit-keys",proof=~"$proof"}`
		misses    = "rpp_runtime_proof_cache_misses_total" + ofDevices
		noProof   = "No proof in this period"
		inPeriod  = "Over the whole period that is shown. The limit applies only to built-in families."
		atEnd     = "A proof appears when it ends."
	)
	hitRate := fmt.Sprintf("(%[1]s) / (%[1]s + %[2]s)", perMinute("rpp_runtime_proof_cache_hits_total"+ofDevices, "proof"), perMinute(misses, "proof"))
	generated := provingTime.query(func(metric string) string { return perMinute(metric+"_count"+chosen, "proof") })
	failed := provingFailures.query(func(metric string) string { return perMinute(metric+chosen, "proof, reason") })
	return Board{
		File: "consensus_proof_validation", Title: "RPP: proofs", Proof: true,
		Description: "Proving time, verification time, proof size and failures, by family. Users' own circuits are the family registered.",
		Figures: []Panel{
			{Title: "Proving time, p95", Description: inPeriod, Unit: "ms", Limit: 5500, BuiltInLimit: true, Empty: noProof, Queries: p95OfPeriod(prove)},
			{Title: "Verification time, p95", Description: inPeriod, Unit: "ms", Limit: 3200, BuiltInLimit: true, Empty: noProof, Queries: p95OfPeriod(verify)},
			{Title: "Proof size, p95", Description: inPeriod + " The estimate is within 13 % between 64 KiB and 1 MiB.",
				Unit: "bytes", Limit: 512 << 10, BuiltInLimit: true, Empty: noProof, Queries: p95OfPeriod(size)},
			{Title: "Tampered proofs accepted", Description: "The most that one voter has found since its start. Several voters can find the same proof.",
				Unit: counted("proofs"), Limit: 1, Queries: figure(highest("rpp_runtime_proof_generation_tamper_unexpected_total"))},
		},
		Rows: []Row{
			{"Proofs", []Panel{
				{Title: "Proving time", Description: atEnd, Unit: "ms", Logarithmic: true, Measurements: true, Empty: noProof, Queries: percentiles(prove)},
				{Title: "Verification time", Unit: "ms", Logarithmic: true, Measurements: true, Empty: noProof, Queries: percentiles(verify)},
				{Title: "Proof size", Unit: "bytes", Measurements: true, Empty: noProof, Queries: percentiles(size)},
				{Title: "Proofs generated", Description: atEnd, Unit: eachMinute("proofs"), Empty: noProof,
					Queries: lines(generated, "{{proof}}")},
			}},
			{"Failures and forgeries", []Panel{
				{Title: "Proving failures", Unit: eachMinute("attempts"), Empty: "No attempt has failed",
					Description: "An invalid witness is the tenant's mistake. It usually fails two attempts, because a second worker checks it.",
					Queries:     lines(failed, "{{proof}}: {{reason}}")},
				{Title: "Proofs rejected", Unit: counted("proofs"), Empty: "No proof was rejected",
					Description: "Since each node started, by the verifier's error code. Several voters can reject the same proof, so each has its own line. " +
						"Files that clients send for verification are included.",
					Queries: lines(byNode("rpp_runtime_proof_verification_failures_total"+chosen, "node_name, reason"), "{{reason}} on {{node_name}}")},
				{Title: "Tampered inputs rejected", Unit: counted("inputs"), Description: "Of all families, since each node started.", Empty: "No input was rejected",
					Queries: lines(across("sum", "rpp_runtime_proof_generation_tamper_rejected_total", "tamper"), "{{tamper}}")},
			}},
			{"Proving keys in the memory of devices, on the workers that are scraped", []Panel{
				{Title: "Key cache hit rate", Unit: "percentunit", Description: "The share of attempts that did not have to wait for their key.", Empty: noProof,
					Measurements: true, Queries: []Query{measurement(hitRate, "{{proof}}")}},
				{Title: "Keys loaded and evicted", Unit: eachMinute("keys"), Empty: "No key was loaded for a job", Queries: []Query{
					series(perMinute(misses, "proof"), "{{proof}}: loaded for a job"),
					series(perMinute("rpp_runtime_proof_cache_evictions_total"+ofDevices, "proof"), "{{proof}}: evicted"),
				}},
			}},
		},
	}
}
