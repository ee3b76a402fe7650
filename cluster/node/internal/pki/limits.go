package pki

import "time"

const (
	// applyTimeout limits one call to another node.
	applyTimeout = 10 * time.Second
	// issuerPause is the time between two requests to the other voters for a newer issuer
	// certificate.
	issuerPause = 24 * time.Hour
	// issuerAgain is the pause before that request is retried if a voter has not answered, or if the
	// leader has not confirmed the list of voters.
	issuerAgain = 10 * time.Second
	// issuerLook is the time between two checks for a new issuer certificate in the identity
	// directory.
	issuerLook = 2 * time.Second
	// offerTimeout is how long another voter may take to fetch and store a new issuer.
	offerTimeout = 5 * time.Second
	// trustPause is the time between two checks whether the trust record must be fetched or saved.
	trustPause = 2 * time.Second
	// trustTimeout limits a request for the record.
	trustTimeout = 5 * time.Second
	// rootNotice is how long before its expiry health reports a certificate that only the root key can
	// renew.
	rootNotice = 365 * 24 * time.Hour
	// rootUrgent is how long before that expiry the node becomes degraded.
	rootUrgent = 60 * 24 * time.Hour
	// renewHeadStart is how long a voter may take to renew a certificate before another voter is asked
	// too.
	renewHeadStart = time.Second
	// reuseDivisor gives the part of its lifetime in which a user's certificate answers further renewals. That is 100
	// minutes by default.
	reuseDivisor = 100
	// memberCatchUpTimeout is how long an unknown caller waits while this node catches up with the list of
	// members.
	memberCatchUpTimeout = 2 * time.Second
)
