<?php
// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0
//
// use_wordpress.php DIRECTORY HOST:PORT NAME PASSWORD install|use: does what WordPress's installer and its editor do, without a web server.
[, $directory, $address, $name, $password, $step] = $argv;
$constants = ['ABSPATH' => "$directory/", 'WP_CONTENT_DIR' => "$directory/wp-content", 'DB_HOST' => $address, 'DB_NAME' => $name,
    'DB_USER' => $name, 'DB_PASSWORD' => $password, 'DB_CHARSET' => 'utf8mb4', 'DB_COLLATE' => '', 'WP_INSTALLING' => $step === 'install',
    'WP_SITEURL' => 'http://localhost', 'DISABLE_WP_CRON' => true];
foreach ($constants as $constant => $value) {
    define($constant, $value);
}
$table_prefix = 'wp_';

// The installer would send a mail, and ask its own address for a page.
require ABSPATH . 'wp-includes/plugin.php';
add_filter('pre_wp_mail', fn() => false);
add_filter('pre_http_request', fn() => new WP_Error('offline', 'This test sends no requests'));
require ABSPATH . 'wp-settings.php';
require ABSPATH . 'wp-admin/includes/upgrade.php';

if ($step === 'install') {
    wp_install('Test', 'admin', 'admin@example.org', true, '', $password);
    dbDelta(wp_get_db_schema());
    echo is_blog_installed() ? "installed\n" : "not installed\n";
} else {
    $author = wp_create_user('ann', $password, 'ann@example.org');
    $post = wp_insert_post(['post_title' => 'Bell', 'post_content' => 'It rings', 'post_status' => 'publish', 'post_author' => $author,
        'tags_input' => ['music', 'towers']]);
    wp_update_post(['ID' => $post, 'post_content' => 'It rings 🔔 twice']);
    update_post_meta($post, 'weight', 800);
    wp_insert_comment(['comment_post_ID' => $post, 'comment_content' => 'Loud', 'comment_approved' => 1]);
    wp_delete_post(1, true);
    set_transient('cached', 'value', 60);
    delete_expired_transients(true);
    wp_cache_flush();
    $found = (new WP_Query(['s' => 'rings', 'tag' => 'music']))->posts[0];
    echo "$found->post_content: $found->comment_count comment\n";
}
// WordPress goes on after a failed statement, and only collects its error.
foreach ($EZSQL_ERROR ?? [] as $error) {
    if ($step === 'use' || !str_contains($error['error_str'], "doesn't exist")) {
        echo "{$error['query']}: {$error['error_str']}\n";
    }
}
