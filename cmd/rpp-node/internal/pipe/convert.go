package pipe

import (
	"rpp-node/cmd/rpp-node/internal/format06"
	"rpp-node/prover/definition"
)

// convert returns the request's proof in the encoding of Plonky3 0.6. It needs no key and no traces.
func convert(q *request) ([]byte, error) {
	s, err := definition.DecodeBody(q.body)
	if err != nil {
		return nil, err
	}
	st, err := definition.DecodeStatement(q.statement, s)
	if err != nil {
		return nil, err
	}
	return format06.Convert(s, st, q.proof)
}
