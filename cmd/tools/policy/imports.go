package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// checkLayers holds every import of ours against the lattice.
func (t *tree) checkLayers() (found []violation) {
	for _, s := range t.source {
		from := top(s.dir)
		for _, imp := range s.imports {
			if imp.own == "" {
				continue
			}
			if to := top(imp.own); to != from && !slices.Contains(layers[from], to) {
				found = append(found, violation{s.path, imp.line, "layers", fmt.Sprintf(
					"%s must not import %s: declare the interface that it needs, and let a layer above connect the two", from, imp.own)})
			}
		}
	}
	return found
}

// checkFolderOrders holds the imports within prover and within cluster against folderOrders.
func (t *tree) checkFolderOrders() (found []violation) {
	for _, s := range t.source {
		root := top(s.dir)
		order, ordered := folderOrders[root]
		if s.test || !ordered {
			continue
		}
		own := rank(root, s.dir)
		if own < 0 {
			found = append(found, violation{s.path, 0, "folder order", "the folder has no place in the order: add it to folderOrders"})
			continue
		}
		for _, imp := range s.imports {
			if rank(root, imp.own) > own {
				found = append(found, violation{s.path, imp.line, "folder order", fmt.Sprintf(
					"%s/%s must not import %s, which is above it: move the shared code to a lower folder", root, order[own], imp.own)})
			}
		}
	}
	return found
}

// rank returns the index of a package's entry in the order of root, or -1 if it has none.
func rank(root, dir string) int {
	order, best := folderOrders[root], -1
	for i, folder := range order {
		if within(sourceOfCopy(dir), root+"/"+folder) && (best < 0 || len(folder) > len(order[best])) {
			best = i
		}
	}
	return best
}

// checkUserRoots reports each built-in package that the proof of a user's circuit would link.
func (t *tree) checkUserRoots() (found []violation) {
	for _, root := range userRoots {
		for _, chain := range t.chainsTo(root, builtInFolders, nil) {
			found = append(found, violation{root, 0, "families", fmt.Sprintf(
				"the package links the built-in families (%s): move the shared code to prover/engine or below", strings.Join(chain, " → "))})
		}
	}
	return found
}

// chainsTo walks the non-test imports from root. For each forbidden import path that it reaches, it
// returns one chain of imports from root to that path. Our own packages are named by their folders.
func (t *tree) chainsTo(root string, forbidden []string, skip []exception) (chains [][]string) {
	edges := map[string][]string{}
	for _, s := range t.source {
		for _, imp := range s.imports {
			if next := cmp.Or(imp.own, imp.path); !s.test && !slices.Contains(edges[s.dir], next) {
				edges[s.dir] = append(edges[s.dir], next)
			}
		}
	}
	cameFrom := map[string]string{root: ""}
	for queue := []string{root}; len(queue) > 0; queue = queue[1:] {
		for _, next := range edges[queue[0]] {
			if _, seen := cameFrom[next]; seen || excepted(skip, queue[0], next) {
				continue
			}
			cameFrom[next] = queue[0]
			if !withinAny(next, forbidden) {
				queue = append(queue, next)
				continue
			}
			var chain []string
			for at := next; at != ""; at = cameFrom[at] {
				chain = append(chain, at)
			}
			slices.Reverse(chain)
			chains = append(chains, chain)
		}
	}
	return chains
}

// checkVerifier reports each package of the prover's side that the verifier reaches.
func (t *tree) checkVerifier() (found []violation) {
	for _, chain := range t.chainsTo(verifierRoot, proverSide, verifierExceptions) {
		found = append(found, violation{chain[len(chain)-2], 0, "verifier", fmt.Sprintf(
			"the verifier reaches the prover's %s (%s): move what both need into a package of its own", chain[len(chain)-1], strings.Join(chain, " → "))})
	}
	return found
}

// checkClient reports each library of the server that the Go client would link.
func (t *tree) checkClient() (found []violation) {
	for _, chain := range t.chainsTo(clientRoot, serverLibraries, nil) {
		found = append(found, violation{clientRoot, 0, "client", fmt.Sprintf(
			"the Go client links a library of the server (%s): move what the client needs into a package of its own", strings.Join(chain, " → "))})
	}
	return found
}

// checkParts keeps the packages below splitFolders small, and independent of the packages above them.
func (t *tree) checkParts() (found []violation) {
	files := map[string]int{}
	for _, s := range t.source {
		if s.test || !slices.ContainsFunc(splitFolders, func(f string) bool { return s.dir == f || within(s.dir, f+"/internal") }) {
			continue
		}
		if files[s.dir]++; files[s.dir] == maxPartFiles+1 {
			found = append(found, violation{s.dir, 0, "parts", fmt.Sprintf("the package has more than %d source files: split it", maxPartFiles)})
		}
		for _, imp := range s.imports {
			if imp.own != "" && imp.own != s.dir && within(s.dir, imp.own) {
				found = append(found, violation{s.path, imp.line, "parts", fmt.Sprintf(
					"a part must not import %s, which is above it: declare the methods that the part needs", imp.own)})
			}
		}
	}
	return found
}

// checkHomes keeps each third party inside its folders.
func (t *tree) checkHomes() (found []violation) {
	for _, s := range t.source {
		for _, imp := range s.imports {
			for party, folders := range homes {
				if within(imp.path, party) && !withinAny(s.dir, folders) {
					found = append(found, violation{s.path, imp.line, "homes", fmt.Sprintf(
						"%s may be imported only in %s", party, strings.Join(folders, " and "))})
				}
			}
		}
	}
	return found
}

// checkTestOnly keeps test support out of the product.
func (t *tree) checkTestOnly() (found []violation) {
	for _, s := range t.source {
		if s.test || isTestOnly(s.dir) {
			continue
		}
		for _, imp := range s.imports {
			if isTestOnly(imp.own) {
				found = append(found, violation{s.path, imp.line, "test only",
					fmt.Sprintf("only tests may import %s", imp.own)})
			}
		}
	}
	return found
}

// checkAssembler keeps the base of the generators, which writes files, to them.
func (t *tree) checkAssembler() (found []violation) {
	for _, s := range t.source {
		if within(s.dir, assembler) || strings.HasSuffix(s.dir, "/"+generatorFolder) {
			continue
		}
		for _, imp := range s.imports {
			if within(imp.own, assembler) {
				found = append(found, violation{s.path, imp.line, "generators", fmt.Sprintf(
					"only generators, in folders %s, may import %s", generatorFolder, assembler)})
			}
		}
	}
	return found
}
