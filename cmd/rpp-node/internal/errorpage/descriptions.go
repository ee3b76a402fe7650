package main

// programErrors describes the codes of exit.Codes.
var programErrors = map[string]struct{ meaning, remedy string }{
	"E100-rejected": {
		"A proof, a witness or a check was rejected for a reason that has no code of its own.",
		"Read the message, which names the file and the reason.",
	},
	"E101-constraint": {
		"The traces break a constraint of the circuit.",
		"Correct the input for the table and row that the message names.",
	},
	"E102-balance": {
		"The messages that are sent on a bus differ from the messages that are received.",
		"Correct the input for the bus that the message names.",
	},
	"E103-witness": {
		"The traces do not satisfy the circuit, for example because they have the wrong shape.",
		"Correct the input as the message says.",
	},
	"E104-key-mismatch": {
		"The key does not describe the circuit that it names.",
		"Derive the key with `rpp-node keys derive`. Do not trust the source of this key.",
	},
	"E105-key-heights": {
		"The key does not allow these table heights.",
		"Use the key of the proof's circuit variant.",
	},
	"E106-quotient-degree": {
		"The constraints need more quotient chunks than the blow-up factor allows.",
		"Lower the degree of the constraints, or raise the blow-up factor.",
	},
	"E107-multiplicity": {
		"A bus could carry so many messages that its multiplicities wrap around the field.",
		"Use shorter tables or fewer lookups.",
	},
	"E108-heights": {
		"The statement to verify has table heights that the circuit does not allow.",
		"Use the statement that belongs to this circuit and proof.",
	},
	"E109-public-values": {
		"The statement to verify has the wrong number of public values.",
		"Use the statement that belongs to this circuit and proof.",
	},
	"E110-proof-file": {
		"The file is not a proof file, or it is damaged.",
		"Fetch the proof again, and transfer it as binary data.",
	},
	"E111-below-floor": {
		"The proof has fewer bits of security than the verifier requires.",
		"Ask for a proof with a stronger profile, or lower `--security-floor`.",
	},
	"E112-bundle-file": {
		"The file is not a bundle of proofs, or it is damaged.",
		"Fetch the bundle again, and transfer it as binary data.",
	},
	"E113-bundle-link": {
		"The statements of a bundle or of an aggregate do not form a chain.",
		"Put the parts in order, so that each starts from the state that the previous part leaves.",
	},
	"E114-wrong-result": {
		"A GPU computed a different result than the CPU.",
		"Run `rpp-node gpu check`, and repair the GPU or its driver.",
	},
	"E115-contradiction": {
		"The proof fails at the out-of-domain point, although no single row breaks a constraint.",
		"Use row selectors only as factors of whole constraints, and boolean columns in lookups.",
	},
	"E116-degree-hint": {
		"The constraints have a higher degree than the circuit declares.",
		"Raise or remove the degree hint.",
	},
	"E120-target-missed": {
		"No fleet of the given device kinds meets the capacity target.",
		"Allow more devices, add a faster kind, or relax the target.",
	},
	"E121-findings": {
		"`rpp-node circuits inspect --check` has found weaknesses or likely mistakes in the circuit.",
		"Correct each [finding](reference/circuit-checks.md), or pass `--allow` if it is intended.",
	},
	"E122-weakness": {
		"The circuit has a [weakness](reference/circuit-checks.md#weaknesses) that can leak its witness or prove a false statement.",
		"Correct the weakness that the message names, or accept it with `--accept-weakness NAME`.",
	},
	"E130-aggregate-file": {
		"The file is not a valid aggregate, or it is damaged.",
		"Fetch the aggregate again, and transfer it as binary data.",
	},
	"E131-aggregate-input": {
		"An input cannot be aggregated, for example because of its profile, its hash, its chain or its circuit version.",
		"Prove the input again with this software version, the profile production and the hash poseidon2. Instead of a sealed aggregate, use the unsealed aggregate.",
	},
	"E132-aggregate-set": {
		"The aggregate is bound to another chain, or was made with keys that this software version does not accept.",
		"Check --chain-id. Otherwise use the software version that made the aggregate, or aggregate the proofs again.",
	},
	"E133-aggregate-items": {
		"The items file does not list the inputs of the aggregate.",
		"Use the files that --items-out or --items-dir wrote for this aggregate.",
	},
	"E134-unseen-leaves": {
		"The items do not show every leaf of the aggregate.",
		"Pass the items of every step with --items, or pass --accept-unseen-leaves if you trust whoever chose the leaves.",
	},
	"E200-usage": {
		"A command, a flag, an argument or an input file is wrong.",
		"Read the message, and run the command with `--help`.",
	},
	"E201-below-floor": {
		"The requested parameters give fewer bits of security than the minimum.",
		"Choose a stronger profile, or lower `--security-floor`.",
	},
	"E202-parameter": {
		"A proof parameter, such as the profile, is unknown or out of range.",
		"Correct the parameter that the message names.",
	},
	"E203-no-such-file": {
		"A file or a directory does not exist.",
		"Check the path.",
	},
	"E204-no-such-circuit": {
		"The circuit family or variant is unknown.",
		"List the circuits with `rpp-node circuits list`.",
	},
	"E205-circuit-file": {
		"A circuit or instance file for `rpp-node interop` is invalid.",
		"Correct the field that the message names, or export the file again.",
	},
	"E206-circuit": {
		"The circuit is malformed.",
		"Correct the part of the circuit that the message names.",
	},
	"E207-fri-parameters": {
		"The FRI parameters are invalid.",
		"Correct the parameter that the message names.",
	},
	"E208-plan": {
		"The proof cannot be divided into shards as requested.",
		"Change `--log-shards`, or omit it.",
	},
	"E209-verifying-key": {
		"The verifying key is malformed.",
		"Derive the key again with `rpp-node keys derive`.",
	},
	"E210-proving-key": {
		"The proving key is malformed.",
		"Derive the key again with `rpp-node keys derive`.",
	},
	"E211-seed": {
		"The seed of the transcript has the wrong length.",
		"Use no seed, or a seed of 8 field elements.",
	},
	"E212-heights": {
		"The circuit does not allow these table heights.",
		"Correct the heights of the traces or of the statement.",
	},
	"E213-public-values": {
		"The number of public values is wrong.",
		"Give each table as many public values as the circuit declares.",
	},
	"E214-memory-limit": {
		"The proof needs more memory than `--memory-limit` or the machine allows.",
		"Raise the limit to the size in the message, or use fewer threads or shorter tables.",
	},
	"E215-configuration": {
		"A configuration setting or a fleet file is invalid.",
		"Correct the key that the message names; see [Configuration](configuration.md).",
	},
	"E216-no-identity": {
		"The directory holds no identity of a node or a user.",
		"Check `--data` or `--as`, or create the identity with `rpp-node init` or `rpp-node join`.",
	},
	"E217-no-gpu": {
		"This machine does not have the requested GPU, or its driver does not start.",
		"Run `rpp-node gpu list`; see [GPUs](operate/gpu.md) and the [errors of NVIDIA's driver](runbook.md#nvidias-driver-reports-an-error).",
	},
	"E220-load-file": {
		"The file is not a valid load recording, or it is too large.",
		"Record the load again with `rpp-node capacity record`.",
	},
	"E221-simulation": {
		"A proving time or a price is missing, the load has no jobs, or a limit of the simulation is exceeded.",
		"Correct the input that the message names; see [Capacity](operate/capacity.md).",
	},
	"E230-definition-file": {
		"A definition, statement or traces file is damaged, or is of another kind or version.",
		"Write the file again, and transfer it as binary data.",
	},
	"E231-too-large": {
		"A file or the proof exceeds a [limit](formats/definition.md#limits), or a file does not fit in memory.",
		"Split the circuit or the traces. Pass large traces as a file, not through a pipe.",
	},
	"E232-files-mismatch": {
		"The statement or the traces belong to another definition.",
		"Use three files that were written together.",
	},
	"E233-protocol": {
		"The parts of the proof scheme are inconsistent or out of range.",
		"Correct the field that the message names.",
	},
	"E234-periodic-columns": {
		"The periodic columns are invalid, for example because a period is not a power of two.",
		"Correct the statement.",
	},
	"E235-transcript-start": {
		"The transcript cannot start in the given state.",
		"Correct the statement.",
	},
	"E236-preprocessed-values": {
		"The preprocessed values are missing, or contradict their commitment.",
		"Write the definition again with its values.",
	},
	"E237-hiding": {
		"A hiding definition has zeros for all its parameters of hiding, or a table with a single quotient chunk.",
		"Export the definition again from a hiding configuration. If your own program writes it, set the parameters of hiding, and give each table at least two quotient chunks.",
	},
	"E238-no-masks": {
		"A hiding circuit was to be proved without a seed for its masks.",
		"Use the crate and `rpp-node` of the same release. In Go, call `ProveWithSeed` with 32 secret random bytes.",
	},
	"E239-seed-file": {
		"The file of `--seed-file` contains neither 32 raw bytes nor 64 hexadecimal digits, or the seed is clearly not random.",
		"Create the file with `head -c 32 /dev/urandom`, or omit the flag.",
	},
	"E301-start-up": {
		"The node did not start.",
		"Run `rpp-node preflight`, and correct the file or the port that the message names.",
	},
	"E400-runtime": {
		"The command failed for a reason that has no code of its own.",
		"Read the message. For more detail, repeat the command with `--log-level debug`.",
	},
	"E401-key-directory": {
		"The key directory has a damaged file, a file of an unsupported version, or too many files.",
		"Run `rpp-node keys verify`, then `rpp-node keys gc` and `rpp-node keys derive`.",
	},
	"E402-interrupted": {
		"A signal interrupted the command.",
		"Run the command again. A job that the cluster has accepted may still be running.",
	},
	"E403-max-wait": {
		"The job or the aggregation has not ended within the time of `--max-wait`.",
		"Watch it again, or cancel it.",
	},
	"E410-aggregate-program": {
		"A step of an aggregation failed although its inputs are valid. This is a defect of the software or of the machine.",
		"Run the command again on another machine. If it fails there too, report the defect together with the inputs.",
	},
}

// rejections describes the codes with which a proof is rejected.
var rejections = map[string]string{
	"J001-proof-file":        "The file is not a proof file, or it is damaged.",
	"J002-family":            "The proof is for a different circuit family than expected.",
	"J003-variant":           "The proof is for a different circuit variant than expected.",
	"J004-profile":           "The proof uses a different profile than expected.",
	"J005-hash":              "The proof uses a different hash function than expected.",
	"J006-field":             "The proof uses a different field than expected.",
	"J007-chain-id":          "The proof or its statement is for another chain.",
	"J008-fingerprint":       "The proof names a different verifying key than expected.",
	"J009-public-values":     "The proof has different public values than the job requested.",
	"J010-heights":           "The verifying key does not allow the proof's table heights.",
	"J011-below-floor":       "The proof has fewer bits of security than required.",
	"J012-statement":         "The public values are malformed for this circuit family.",
	"J013-min-version":       "The proof uses a [superseded circuit version](chain/guide.md#superseded-circuit-versions), and the verifier's minimum does not accept it.",
	"J014-leaves":            "The [items files](chain/circuits/aggregate.md#check-the-leaves) do not belong to the aggregate, or do not show every leaf.",
	"V001-too-large":         "The proof exceeds the size limit.",
	"V002-truncated":         "The proof is truncated.",
	"V003-trailing":          "Bytes follow the end of the proof.",
	"V004-non-canonical":     "A value is not in its canonical encoding.",
	"V005-hiding":            "The proof hides, but the circuit does not. Use the definition with which the proof was made.",
	"V010-heights":           "The circuit does not allow the table heights.",
	"V011-public-values":     "The number of public values is wrong.",
	"V012-preprocessed":      "The preprocessed commitment is wrong.",
	"V013-multiplicity":      "Lookup multiplicities could wrap around the field.",
	"V014-parameters":        "The FRI parameters are invalid.",
	"V015-protocol":          "The parts of the proof scheme are inconsistent or out of range.",
	"V016-periodic-columns":  "The statement's periodic columns are invalid.",
	"V017-transcript-start":  "The transcript cannot start in the state that the statement gives.",
	"V020-instances":         "The proof has the wrong number of tables.",
	"V021-degree-bits":       "The proof's table heights differ from the expected heights.",
	"V022-permutation":       "The permutation commitment is missing, or is present although the circuit has no lookups.",
	"V023-opened-width":      "The number of opened values is wrong.",
	"V024-terminals":         "Lookup terminals are missing, or are present for a table without lookups.",
	"V030-round-count":       "The number of FRI folding rounds is wrong.",
	"V031-arity":             "A FRI round has the wrong arity.",
	"V032-query-count":       "The number of FRI queries is wrong.",
	"V033-sibling-values":    "A FRI query has the wrong number of sibling values.",
	"V034-input-count":       "The number of opened commitments is wrong.",
	"V035-final-poly-length": "The final FRI polynomial has the wrong length.",
	"V036-proof-of-work":     "The proof of work is invalid.",
	"V037-opening-point":     "An opening point is in the evaluation domain.",
	"V038-constant-input":    "An input with one row is not constant.",
	"V039-final-poly":        "The folded codeword does not match the final polynomial.",
	"V040-cap-length":        "A Merkle cap has the wrong number of digests.",
	"V041-row-shape":         "An opened row has the wrong width.",
	"V042-inconsistent-rows": "One row is opened with different values.",
	"V043-sibling-count":     "A Merkle proof has the wrong number of siblings.",
	"V044-cap-mismatch":      "The opened rows do not hash to the Merkle cap.",
	"V050-zeta":              "The out-of-domain point is in a trace domain.",
	"V051-constraints":       "The constraints do not match the quotient.",
	"V052-balance":           "The lookup terminals do not add up to zero.",
}
