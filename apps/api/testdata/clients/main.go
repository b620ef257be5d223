// Sends requests that leave most fields unset, and prints the statuses.
// Arguments: the API's URL, a name.
package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
)

func main() {
	ctx, name := context.Background(), os.Args[2]
	client, err := NewClient(os.Args[1], WithRequestEditorFn(logIn))
	if err != nil {
		panic(err)
	}
	patch := PatchDeploymentRequest{Image: new("shop:2"), Replicas: new(2)}
	report(client.UpdateDeploymentRequest(ctx, name, nil, patch))
	report(client.PutDatabase(ctx, name+"-db", nil, PutDatabase{Engine: "postgres", Replicas: new(2)}))
	report(client.StartDatabaseOperation(ctx, name+"-db", nil, StartOperation{Type: "restart"}))
}

func logIn(_ context.Context, request *http.Request) error {
	request.Header.Set("X-User-ID", "ada")
	return nil
}

func report(response *http.Response, err error) {
	if err != nil {
		panic(err)
	}
	fmt.Println(response.StatusCode)
}
