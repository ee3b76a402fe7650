package wipe

// Request overwrites the witness, the traces and the seed of a request with zeros, as far as it has such fields.
func Request(request any) {
	if r, ok := request.(interface{ GetWitness() []byte }); ok {
		clear(r.GetWitness())
	}
	if r, ok := request.(interface{ GetTraces() []byte }); ok {
		clear(r.GetTraces())
	}
	if r, ok := request.(interface{ GetSeed() []byte }); ok {
		clear(r.GetSeed())
	}
}
