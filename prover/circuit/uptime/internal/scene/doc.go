// Package scene generates the chain data that an uptime witness refers to: headers, validators with
// their keys, records, and signed heartbeats. Sample witnesses are built from a Scene. Tests modify
// a Scene and sign it again.
//
// Headers are in consecutive slots, regardless of the time between them. A key then needs only a
// few real leaves, and is quick to generate.
//
// The packages uptime and uptimetest use this package. A Scene is not safe for concurrent use. The
// package starts no goroutines.
package scene
