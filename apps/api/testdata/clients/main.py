"""Does the same as main.go."""

import sys

from windlass import Client, models
from windlass.api.databases import put_database, start_database_operation
from windlass.api.requests import update_deployment_request

url, name = sys.argv[1:]
client = Client(url, headers={"X-User-ID": "ada"})
patch = models.PatchDeploymentRequest(image="shop:2", replicas=2)
put = models.PutDatabase(engine=models.PutDatabaseEngine.POSTGRES, replicas=2)
restart = models.StartOperation(type_=models.StartOperationType.RESTART)
for endpoint, target, body in [
    (update_deployment_request, name, patch),
    (put_database, f"{name}-db", put),
    (start_database_operation, f"{name}-db", restart),
]:
    print(endpoint.sync_detailed(target, client=client, body=body).status_code.value)
