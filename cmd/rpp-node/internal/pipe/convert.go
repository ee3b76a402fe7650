package pipe

import (
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit"
)

// convert returns the request's proof in the encoding of Plonky3 0.6. It needs no key and no traces.
func convert(q *request) ([]byte, error) {
	s, err := usercircuit.Body(q.body)
	if err != nil {
		return nil, err
	}
	s.Accept(weakness.Masks) // The proof exists already.
	st, err := usercircuit.Statement(q.statement, s)
	if err != nil {
		return nil, err
	}
	return st.Convert06(q.proof)
}
