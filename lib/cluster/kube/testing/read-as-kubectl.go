// Reads manifests and quantities with the code that kubectl reads them with. Standard input is a JSON
// object {"files": [base64, …], "quantities": [text, …]}; the answer has the same lists.
package main

import (
	"bytes"
	"encoding/json"
	"io"
	"log"
	"os"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/yaml"
)

type question struct {
	Files      [][]byte `json:"files"`
	Quantities []string `json:"quantities"`
}

type answer struct {
	Files []reading `json:"files"`
	// Null for what is no quantity.
	Quantities []*float64 `json:"quantities"`
}

// reading is what a file holds, or why it can't be read.
type reading struct {
	Values []json.RawMessage `json:"values"`
	Error  string            `json:"error,omitempty"`
}

func main() {
	var asked question
	if err := json.NewDecoder(os.Stdin).Decode(&asked); err != nil {
		log.Fatal(err)
	}
	var told answer
	for _, file := range asked.Files {
		told.Files = append(told.Files, read(file))
	}
	for _, text := range asked.Quantities {
		told.Quantities = append(told.Quantities, quantity(text))
	}
	if err := json.NewEncoder(os.Stdout).Encode(told); err != nil {
		log.Fatal(err)
	}
}

// read does what FileVisitor and StreamVisitor of k8s.io/cli-runtime do with a file.
func read(file []byte) reading {
	values := []json.RawMessage{}
	reader := transform.NewReader(bytes.NewReader(file), unicode.BOMOverride(unicode.UTF8.NewDecoder()))
	decoder := yaml.NewYAMLOrJSONDecoder(reader, 4096)
	for {
		var value json.RawMessage
		if err := decoder.Decode(&value); err == io.EOF {
			return reading{Values: values}
		} else if err != nil {
			return reading{Error: err.Error()}
		}
		if raw := bytes.TrimSpace(value); len(raw) > 0 && !bytes.Equal(raw, []byte("null")) {
			values = append(values, append(json.RawMessage{}, raw...))
		}
	}
}

func quantity(text string) *float64 {
	parsed, err := resource.ParseQuantity(text)
	if err != nil {
		return nil
	}
	value := parsed.AsApproximateFloat64()
	return &value
}
