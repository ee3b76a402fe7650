// Package soundness computes the security level of a proof, in bits. Given the FRI parameters of a
// profile and the shape of a circuit, it bounds each source of soundness error in the batch STARK
// of prover/engine/stark. It reports the limiting source, and rejects parameters whose security is below
// the required minimum (the floor).
//
// # What is computed
//
// The protocol is round-by-round sound, so the security level is the minimum over the rounds, not
// their sum. The sources of error are the combination of the constraints (ALI), the out-of-domain
// point (DEEP), the folding challenges (commit), the queries with their grinding (query), the
// linear combination of the opened columns (batch), the fingerprints of the buses (LogUp) and hash
// collisions (digest). With b = log2 of the size of the challenge field, k rows, rate ρ, n = k/ρ
// points and folding arity a:
//
//	ALI     b − log2 L − log2 C                           ePrint 2024/1553, Thm 2
//	DEEP    b − log2 L − log2(d(k+o−1) + k−1)             ePrint 2024/1553, Thm 2
//	commit  proximity gap of a−1 powers of a challenge    ePrint 2025/2055, Thm 1.5
//	query   grinding − queries · log2 α                   ePrint 2024/1553, Thm 3
//	batch   proximity gap of f−1 powers of a challenge    ePrint 2025/2055, Thm 1.5
//	LogUp   b − log2(denominators) − log2(width + 2)      ePrint 2022/1530
//	digest  half the digest, at most 123
//
// Grinding before a challenge adds its bits to the term of that challenge.
//
// α is the agreement that a query must detect. L is the list size: the number of codewords that are
// that close to a committed word. Together they define the regime:
//
//   - Unique decoding: α = (1 + (k+o)/n)/2 and L = 1. This bound is proven.
//   - Johnson: α = √ρ(1 + 1/(2m)) and L = (m + ½)/√ρ, for an integer m ≥ 3. Each m gives a separate
//     proven bound. A larger m increases the query term and decreases the algebraic terms. Analyse
//     chooses the m that maximises the minimum over all terms.
//   - Conjectured: the random-words conjecture (ePrint 2025/2010, §1.5). Only the query term
//     differs from unique decoding. A cluster's default floor for users' circuits uses this figure.
//
// The report of Plonky3 0.7 chooses m for the low-degree test alone, and then adds the batching term for
// that m, which loses 3 to 7 bits. Report includes that figure (UpstreamReport) for comparison with
// Plonky3. The floor applies to Proven. No bound exceeds the same bound of p3-security 0.8, which
// TestBitsNeverExceedPlonky3 in prover/key checks. That crate uses a tighter proximity gap (ePrint
// 2026/2056), so its Johnson bound can be several bits higher.
//
// # Hiding
//
// A hiding proof uses the same formulas with the Shape of what it commits to, as in Plonky3 0.8.
// k is twice the rows of the trace, d is at least the number of committed quotient chunks, and f
// includes the random columns of every matrix and the random polynomial of every table. The bits
// measure soundness only. They say nothing about how well a proof hides its witness.
//
// # Simplifications
//
// Only the tallest table height is modelled. A shorter table is added to the codeword with a power
// β^a of the folding challenge. This costs the commit term at most log2(a/(a−1)) bits, and that
// term has a margin in every profile. The DEEP term uses L, as Plonky3 does, where the theorem has
// L². That term has a margin of more than 20 bits. The Fiat-Shamir hash is modelled as a random
// oracle.
//
// # Use
//
// The prover, the verifier and job submission call CheckFloor. The command line prints a Report as
// text or JSON. All functions are pure, keep no state and start no goroutines. No bound exceeds
// ClaimCap. A printed figure is always rounded down. Parameters outside the limits in params.go
// give an *InputError.
package soundness
