// Package feed carries the attached traces of a job from its caller to the worker that has the
// lease, and the data of a split proof from worker to worker (docs/formats/feed.md).
//
// The caller uses Send. The worker uses ReadRequest, Receive and Answer on each connection. If the
// caller cannot connect to the worker, both connect to a voter: the worker with Offers, and the
// voter joins the two connections in its Relay. Workers reach each other with DialLink and ServeLink.
//
// Invariants:
//
//   - The caller and the worker authenticate each other with TLS 1.3, also through a relay. A relay
//     sees only ciphertext, and keeps only fixed buffers.
//   - A receiver never writes more than the size that the lease gives, and holds at most three chunks
//     besides. It decompresses a chunk only to the size that the chunk must have.
//   - Every read and write of traces has a deadline, so a stalled or trickling feed ends.
//   - No error contains bytes of the traces.
package feed
