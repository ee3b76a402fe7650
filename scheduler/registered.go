package scheduler

import "strings"

// registeredFamily is the first name in the rate key of a tenant's own circuit.
const registeredFamily = "registered"

func isRegistered(rateKey string) bool {
	family, _, _ := strings.Cut(rateKey, "/")
	return family == registeredFamily
}

// isRegistered reports whether the job is of a tenant's own circuit.
func (j *job) isRegistered() bool { return isRegistered(j.RateKey) }
