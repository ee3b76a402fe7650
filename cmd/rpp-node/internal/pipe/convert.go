package pipe

import (
	"rpp-node/prover/decode"
	"rpp-node/prover/weakness"
)

// convert returns the request's proof in the encoding of Plonky3 0.6. It needs no key and no traces.
func convert(q *request) ([]byte, error) {
	s, err := decode.Body(q.body)
	if err != nil {
		return nil, err
	}
	s.Accept(weakness.Masks) // The proof exists already.
	st, err := decode.Statement(q.statement, s)
	if err != nil {
		return nil, err
	}
	return st.Convert06(q.proof)
}
