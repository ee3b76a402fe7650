package caller

import (
	"context"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
)

// checkTimeout is how long CheckAccepted waits for the nodes.
const checkTimeout = 2 * time.Second

// CheckSubmitter returns an error unless the identity has a tenant, for which it can submit jobs.
func (c *Caller) CheckSubmitter() error {
	if c.Identity.Role == identity.Validator {
		return nil
	}
	err := fault.New(fault.CodeDenied, "the identity has the role %s, but a program that submits jobs needs the role %s", c.Identity.Role, identity.Validator)
	err.Remedy = "join with a token from 'rpp-node tokens create validator --tenant NAME'"
	return err
}

// CheckAccepted returns an error if the identity has been removed, or belongs to another cluster than the nodes do. It needs
// no leader, and takes at most two seconds. A cluster that cannot be reached is no error, because it may come back.
func (c *Caller) CheckAccepted(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, stretch.Timeout(checkTimeout))
	defer cancel()
	addresses := *c.addresses.Load()
	results := make(chan error, len(addresses))
	for _, address := range addresses {
		go func() { results <- c.greet(ctx, address) }()
	}
	var refusal error
	for range addresses {
		err := <-results
		if err == nil {
			return nil
		}
		if fault.Of(err).Kind != fault.Unavailable {
			refusal = err
		}
	}
	return refusal
}

// greet connects to a node, and waits for its first byte. Only then has the node accepted the certificate.
func (c *Caller) greet(ctx context.Context, address string) error {
	conn, err := c.dialer.Dial(ctx, address, transport.ProtocolHTTP2, nil)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	_, err = conn.Read(make([]byte, 1))
	switch {
	case err == nil:
		return nil
	case api.IsCertificateRefused(err):
		return fault.New(fault.CodeRevoked, "the node at %s refuses the identity %s, which has probably been removed", address, c.Identity.ID.Short())
	}
	return fault.New(fault.CodeUnreachable, "%s: %w", address, err)
}

// CheckCircuit returns the error with which every job of a request's circuit and statement would be refused, and registers
// the circuit if the cluster lacks it. It ignores the traces. The caller must have a tenant.
func (c *Caller) CheckCircuit(ctx context.Context, r CircuitRequest) error {
	j := &CircuitJob{caller: c, request: r}
	j.submission = &rppv1.SubmitRequest{CircuitFingerprint: r.Circuit.fingerprint[:], Tenant: c.Identity.Tenant}
	if err := j.prepare([32]byte{}, r.Delivery != Stored); err != nil {
		return err
	}
	_, err := j.registration(ctx)
	if fault.Is(err, fault.CodeNoCircuit) {
		return j.register(ctx)
	}
	if err != nil {
		return err
	}
	return j.checkFloors(ctx)
}
