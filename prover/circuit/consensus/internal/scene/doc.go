// Package scene generates sample validators with their secret keys, and signs their votes.
//
// Package consensus uses it for sample witnesses, and consensustest uses it to sign negative test
// cases. Values are immutable, and the package starts no goroutines.
package scene
