package scheduler

import "strings"

// registeredFamily is the first element of Job.RateKey for a circuit that a tenant has registered, as in
// "registered/field/hash". The key of a built-in circuit begins with the name of its family instead.
const registeredFamily = "registered"

func isRegistered(rateKey string) bool {
	family, _, _ := strings.Cut(rateKey, "/")
	return family == registeredFamily
}

// isRegistered reports whether the job proves a tenant's own circuit rather than a built-in circuit.
func (j *job) isRegistered() bool { return isRegistered(j.RateKey) }
