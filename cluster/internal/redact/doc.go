// Package redact is the one filter through which the texts of an answer pass on their way to a user.
//
// A text never names a job other than its own. It says "another job", and the message has that job's ID in the typed
// field other_job. The filter writes the ID into the text for a reader who may see that job, and clears the field for
// every other reader. A path that misses the filter therefore shows no ID in its text.
//
// Some texts were not written under that rule: stored timelines and failure reasons, and the errors that a worker or a
// node reports. For a tenant, the filter therefore also removes each ID of a job, a circuit, an aggregation or a spec
// that it cannot attribute to that tenant. The health findings that quote an arbitrary error are
// rebuilt from their cause and their subject.
//
// The filter does not decide which records a tenant gets. Package api has removed other tenants' records before.
package redact
