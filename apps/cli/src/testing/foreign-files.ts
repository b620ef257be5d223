/** Fields of a deployment, as users of Compose and Heroku write them. */
export const foreignFields = [
  `build: .
container_name: web
ports: ["8080:80", "127.0.0.1:5353:53/udp"]
environment: {WORKERS: 4, DEBUG: false}
env_file: .env
command: npm run start
volumes: ["user_uploads:/uploads"]
mem_limit: 512m
cpus: 0.5
healthcheck: {test: [CMD, curl, -f, "http://localhost/"], interval: 5s}
depends_on: [db]
restart: always
working_dir: /app`,
  `port: 3000
env: [A=b=c, "LIST=a, b", EMPTY]
command: bin/web --port $PORT
release: rake db:migrate
memory: 1GB
healthcheck: /up
instances: 2
domain: www.file.test`,
  `service: {port: 80}
env: {PORT: 80}
entrypoint: [/start]
command: --port 80
resources: {requests: {cpu: 100m, memory: 256m}, limits: {memory: 1g}}
healthcheck: {test: curl -f localhost || exit 1}
deploy: {replicas: 2}`,
  `ports: [{target: 80, published: 8080}]
env: [{A: 1}]
args: --verbose
resources: {memory: 512Mi}
volumes: ["./package.json:/etc/app.json:ro"]
domains: [a.file.test, b.file.test]`,
];

export const composeFile = `version: "3"
services:
  web_app: {build: ., ports: ["8080:80"]}
  worker: {image: "shop:1"}
  db: {image: "postgres:17"}`;
