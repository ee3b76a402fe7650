// Package sampling describes the rows that each shard evaluates and opens under an even plan (shard.Plan.Even).
//
// A polynomial f of degree below S·K is determined by its values on any S cosets h_j·⟨ω⟩ of the subgroup of
// order K, provided that the numbers c_j = h_j^K differ. X^K is the constant c_j on coset j, so f agrees there with
// a polynomial r_j of degree below K, and f(X) = Σ L_j(X^K)·r_j(X) for the Lagrange basis L_j of the c_j. The first K
// rows of each of the S shards are such a coset, because the rows are in bit-reversed order. They are called the
// shard's sample.
//
// For example, let S = K = 2 and f = 1 + 2X + 3X² + 4X³, committed on 8 rows. The samples are rows 0, 1 and rows 4, 5.
// Then r_j = (1 + 3·c_j) + (2 + 4·c_j)·X, L_0(Y) = (Y - c_1)/(c_0 - c_1) and L_1(Y) = (Y - c_0)/(c_1 - c_0).
//
// Packages shard and gpu use this package, so that a CPU and a GPU give the same results. It starts no goroutines.
package sampling
